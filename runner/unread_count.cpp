#include "runner/unread_count.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <map>
#include <span>

namespace faultrig {
namespace {

bool is_count(const Operation& read) {
  return read.f == "read" && read.outcome == Outcome::ok && read.output.is_integer();
}

// Whether clients tried to read before the first add, and never got a count.
bool has_failed_first_read(std::span<const Operation> operations) {
  const auto first_add = std::ranges::find(operations, "add", &Operation::f);
  return first_add != operations.begin() && std::none_of(operations.begin(), first_add, is_count);
}

// The most by which a read exceeds all that may have been added before it ended.
std::int64_t min_initial_count(std::span<const Operation> operations) {
  std::map<std::int64_t, std::int64_t> max_sum_from = {{-1, 0}};  // by place in the history
  for (const Operation& add : operations) {
    if (add.f != "add" || add.outcome == Outcome::fail || !add.input.is_integer()) continue;
    const std::int64_t sum = max_sum_from.rbegin()->second;
    max_sum_from[add.invoked_at] = sum + std::max<std::int64_t>(add.input.as_integer(), 0);
  }
  std::int64_t excess = 0;
  for (const Operation& read : operations) {
    if (!is_count(read) || read.output.as_integer() <= 0) continue;
    const std::int64_t max_sum = std::prev(max_sum_from.lower_bound(read.completed_at))->second;
    excess = std::max(excess, read.output.as_integer() - max_sum);
  }
  return excess;
}

}  // namespace

void doubt_unread_count(JudgedRun& run) {
  const auto operations = run.history.operations();
  if (run.record.plan.workload != "counter" || !has_failed_first_read(operations)) return;
  const std::int64_t initial = min_initial_count(operations);
  if (initial == 0) return;
  const bool has_other_anomaly =
      std::ranges::any_of(run.judgement.verdicts, [](const Verdict& one) {
        return one.validity == Validity::invalid && one.checker != "counter" &&
               one.checker != "linearizable";
      });
  if (has_other_anomaly) return;
  downgrade_anomalies(
      fmt::format("no read succeeded before the first add, and the counter may have "
                  "begun at {} or more; have `client.read` work before any add",
                  initial),
      run.judgement, UnknownCause::undecided);
}

}  // namespace faultrig
