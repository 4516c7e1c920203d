#include "cli/try_rows.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "reports/words.hpp"
#include "runner/row_ids.hpp"
#include "workloads/application_replies.hpp"

namespace faultrig {

void RowComparison::on_event(const Event& event) {
  if (event.type == (event.f == "add" ? EventType::invoke : EventType::ok)) {
    Operation& one = operations_.emplace_back();
    one.f = event.f;
    one.invoked_at = one.completed_at = std::ssize(operations_);
    (event.f == "add" ? one.input : one.output) = event.value;
  }
  if (event.f == "add" && event.type == EventType::invoke) ++times_sent_[event.value];
  if (event.type != EventType::ok) return;
  if (event.f == "add" && !first_accepted_) first_accepted_ = event.value;
  if (event.f != "read" || !event.value.is_list()) return;
  last_read_.assign(event.value.as_list().begin(), event.value.as_list().end());
  const auto was_sent = [this](const Value& row) { return times_sent_.contains(row); };
  const auto new_rows = std::ranges::count_if(last_read_, was_sent);
  if (new_rows > elements_before_second_skip) {
    few_rows_since_.reset();
  } else if (new_rows > 0 && !few_rows_since_) {
    few_rows_since_ = event.time;
  }
  if (!first_accepted_ || last_read_.empty() ||
      std::ranges::count(last_read_, *first_accepted_) > 0) {
    skipped_since_.reset();
  } else if (!skipped_since_) {
    skipped_since_ = event.time;
  }
}

std::string RowComparison::repeated_row() const {
  for (const auto& [element, sent] : times_sent_) {
    const auto shown = std::ranges::count(last_read_, element);
    if (shown <= sent) continue;
    return fmt::format(
        "Request {} was sent {}, but the read shows it {} times. Either the system repeats its "
        "work, or `client.read` repeats a row, as a join can.",
        element.to_string(), sent == 1 ? "once" : fmt::format("{} times", sent), shown);
  }
  return "";
}

std::string RowComparison::skipped_row() const {
  if (!skipped_since_ || !first_accepted_) return "";
  return fmt::format(
      "The requests work, but the read lacks request {}, although it shows later ones.\n"
      "That is fine if some work is delayed. Otherwise, check that `client.read` returns\n"
      "all rows, and that the workers are ready before the first request.",
      first_accepted_->to_string());
}

std::string RowComparison::row_ids() const {
  const std::string advice = describe_row_ids(operations_);
  return advice.empty() ? "" : capital(advice) + ".";
}

bool RowComparison::should_wait(Time now) const {
  return (skipped_since_ && now < *skipped_since_ + std::chrono::seconds(2)) ||
         (few_rows_since_ && now < *few_rows_since_ + std::chrono::seconds(5));
}

}  // namespace faultrig
