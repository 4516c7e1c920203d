#include "runner/row_ids.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <ranges>

#include "checkers/possible_anomaly.hpp"
#include "workloads/application_replies.hpp"

namespace faultrig {
namespace {

// When a number was first sent and first read, as positions in the history.
struct NumberUse {
  std::int64_t sent = Operation::never, read = Operation::never;
  const Operation* last_read = nullptr;

  bool was_read_back() const { return sent < read && read != Operation::never; }
  bool was_read_unsent() const { return read < sent; }
};
using NumberUses = std::map<std::int64_t, NumberUse>;

// Leaves out the rows that were there before. Returns no numbers if a read has a duplicate or
// anything but integers, as a sequence never does.
NumberUses new_numbers_in(std::span<const Operation> operations) {
  NumberUses numbers;
  std::int64_t first_add = Operation::never;
  for (const Operation& one : operations) {
    if (one.f == "add" && one.input.is_integer()) {
      NumberUse& use = numbers[one.input.as_integer()];
      use.sent = std::min(use.sent, one.invoked_at);
      first_add = std::min(first_add, one.invoked_at);
    }
    if (one.f != "read" || !one.output.is_list()) continue;
    for (const Value& row : one.output.as_list()) {
      if (!row.is_integer()) return {};
      NumberUse& use = numbers[row.as_integer()];
      if (use.last_read == &one) return {};
      use.last_read = &one;
      use.read = std::min(use.read, one.completed_at);
    }
  }
  std::erase_if(numbers, [&](const auto& number) { return number.second.read < first_add; });
  return numbers;
}

// Whether elements appeared although a higher number had been read before they were sent. A few
// IDs can do so, if their transactions commit late.
bool has_gone_back(const NumberUses& numbers) {
  constexpr int max_late_commits = 3;
  int count = 0;
  std::int64_t higher_read = Operation::never;
  for (const auto& [number, use] : numbers | std::views::reverse) {
    if (use.was_read_back() && higher_read < use.sent) ++count;
    higher_read = std::min(higher_read, use.read);
  }
  return count > max_late_commits;
}

}  // namespace

std::string describe_row_ids(std::span<const Operation> operations) {
  const NumberUses numbers = new_numbers_in(operations);
  if (std::ssize(numbers) <= elements_before_second_skip || has_gone_back(numbers)) return "";
  const NumberUse& first = numbers.begin()->second;
  const NumberUse& skipped = std::next(numbers.begin(), elements_before_second_skip)->second;
  if (first.was_read_unsent() || (first.was_read_back() && !skipped.was_read_unsent())) return "";

  // The application's own rows have no reason to continue the numbers that clients send.
  const auto before = std::ranges::adjacent_find(numbers, [](const auto& low, const auto& high) {
    return low.first + 1 == high.first && low.second.sent != Operation::never &&
           high.second.was_read_unsent();
  });
  if (before == numbers.end()) return "";
  return fmt::format(
      "the list seems to hold row IDs or other numbers of its own: it had {} when no client had "
      "sent that; have `client.read` and `client.answer` return the column or field that holds "
      "{{element}}",
      before->first + 1);
}

void doubt_row_ids(JudgedRun& run, const Workload& workload) {
  const std::string& name = run.record.plan.workload;
  if ((name != "set" && name != "exactly_once" && name != "delivery") || run.record.dropped) return;
  auto& verdicts = run.judgement.verdicts;
  const auto verdict =
      std::ranges::find(verdicts, workload.checkers.front()->name(), &Verdict::checker);
  const std::string advice = describe_row_ids(run.history.operations());
  if (verdict == verdicts.end() || advice.empty()) return;
  verdict->validity = Validity::unknown;
  verdict->reasons.insert(verdict->reasons.begin(), advice);
  verdict->why = {UnknownCause::undecided, suspect_setup};
  verdict->evidence = {};
  if (std::ranges::count(verdicts, Validity::invalid, &Verdict::validity) == 0) {
    run.judgement.validity = Validity::unknown;
  }
}

}  // namespace faultrig
