#include "cli/try_rows.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

namespace faultrig {

void RowComparison::on_event(const Event& event) {
  if (event.f == "add" && event.type == EventType::invoke) ++times_sent_[event.value];
  if (event.type != EventType::ok) return;
  if (event.f == "add" && !first_accepted_) first_accepted_ = event.value;
  if (event.f != "read" || !event.value.is_list()) return;
  last_read_.assign(event.value.as_list().begin(), event.value.as_list().end());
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

bool RowComparison::should_wait(Time now) const {
  return skipped_since_ && now < *skipped_since_ + std::chrono::seconds(2);
}

}  // namespace faultrig
