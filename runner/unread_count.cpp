#include "runner/unread_count.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <iterator>
#include <map>
#include <span>

#include "checkers/strings.hpp"
#include "reports/words.hpp"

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

// Whether the first read only lacked a count, as when a server omits a zero, and a later read was
// too low for a counter that began at `initial`. A server that failed the first read in another way
// may still have been loading its count.
bool rules_out_initial_count(std::span<const Operation> operations, std::int64_t initial) {
  const auto subtracts = [](const Operation& add) {
    return add.f == "add" && add.input < Value(0);
  };
  const auto is_lower = [&](const Operation& read) {
    return is_count(read) && read.output.as_integer() < initial;
  };
  return strings::contains(operations.front().error.value_or(""), "expected field") &&
         std::ranges::none_of(operations, subtracts) && std::ranges::any_of(operations, is_lower);
}

}  // namespace

void doubt_unread_count(JudgedRun& run) {
  const auto operations = run.history.operations();
  if (run.record.plan.workload != "counter" || !has_failed_first_read(operations)) return;
  const std::int64_t initial = min_initial_count(operations);
  if (initial == 0 || rules_out_initial_count(operations, initial)) return;
  if (!has_anomalies_only_in(run.judgement, {"counter", "linearizable"})) return;
  downgrade_anomalies(
      fmt::format("no read succeeded before the first add, and the counter may have "
                  "begun at {} or more; have `client.read` work before any add",
                  initial),
      run.judgement, UnknownCause::undecided);
}

void doubt_late_initial_count(JudgedRun& run) {
  const auto operations = run.history.operations();
  if (run.record.plan.workload != "counter" || !has_anomalies_only_in(run.judgement, {"counter"}))
    return;
  const auto first = std::ranges::find_if(
      operations, [](const Operation& one) { return is_count(one) && one.output != Value(0); });
  const auto last = std::ranges::find_if(operations.rbegin(), operations.rend(), is_count);
  if (first == operations.end()) return;
  // Doubles cannot overflow, and a count is compared only with a margin.
  double early = 0, acknowledged = 0, unknown = 0;
  for (const Operation& add : operations) {
    if (add.f != "add" || add.outcome == Outcome::fail || !add.input.is_integer()) continue;
    const auto delta = static_cast<double>(add.input.as_integer());
    if (add.invoked_at < first->completed_at) early += std::abs(delta);
    if (add.outcome == Outcome::ok) {
      acknowledged += delta;
    } else {
      unknown += std::abs(delta);
    }
  }
  const auto start = static_cast<double>(first->output.as_integer());
  const double growth = static_cast<double>(last->output.as_integer()) - start;
  // Duplicates of the first adds cannot explain the jump, and the count follows the adds after it.
  if (start <= 2 * early || std::abs(growth - acknowledged) > early + unknown ||
      4 * std::abs(growth) < std::abs(acknowledged)) {
    return;
  }
  downgrade_anomalies(
      fmt::format("the count jumped from 0 to {} at {}, and then followed the adds, so it may have "
                  "been there before the run; start with an empty counter, or serve only once it "
                  "is loaded",
                  first->output.to_string(), seconds(first->invoke_time)),
      run.judgement, UnknownCause::undecided);
}

}  // namespace faultrig
