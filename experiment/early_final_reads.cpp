#include "experiment/early_final_reads.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <ranges>
#include <string>
#include <utility>

#include "checkers/invariants/findings.hpp"
#include "harness/run/responsiveness.hpp"
#include "harness/run/update_recovery.hpp"

namespace faultrig {

std::set<std::int64_t> early_final_reads(const History& history, const RunRecord& record) {
  if (!record.healed || record.simulation || record.faults.empty()) return {};
  std::map<std::string, Outage> outages;
  std::optional<Time> first_final_read;
  Time recovered = Time::min();
  // The last retries of these workloads come just before the final reads, and may all be declined.
  const bool has_retries = retries_requests(record.plan.workload);
  for (const Operation& one : history.operations()) {
    if (one.invoke_time < *record.healed || !one.complete_time) continue;
    if (has_retries && one.f == "add") continue;
    if (!first_final_read && is_final_read(one)) first_final_read = one.invoke_time;
    if (outages[one.node].ends_with(one.outcome == Outcome::ok, *one.complete_time))
      recovered = std::max(recovered, *one.complete_time);
  }
  if (!first_final_read || recovered < *first_final_read) return {};

  std::set<std::int64_t> early;
  std::map<std::pair<std::string, std::optional<Value>>, Time> last_reads;
  for (const Operation& one : history.operations() | std::views::reverse) {
    if (one.outcome != Outcome::ok || !is_final_read(one)) continue;
    const Time last = last_reads.try_emplace({one.node, one.key}, one.invoke_time).first->second;
    if (last > recovered && last > one.complete_time) early.insert(one.invoked_at);
  }
  return early;
}

}  // namespace faultrig
