#include "experiment/lock_contention.hpp"

#include <map>
#include <optional>

#include "experiment/suspicion.hpp"

namespace faultrig {
namespace {

// A lock counts as held from the start of an acquire that did not fail to the start of a release.
bool has_contention(std::span<const Operation> operations) {
  std::map<std::optional<Value>, const Operation*> holders;
  for (const Operation& one : operations) {
    if (one.f == "release") holders.erase(one.key);
    if (one.f != "acquire") continue;
    const auto holder = holders.find(one.key);
    if (holder != holders.end() && holder->second->process != one.process) return true;
    if (one.outcome != Outcome::fail) holders[one.key] = &one;
  }
  return false;
}

}  // namespace

void doubt_uncontended_locks(std::span<const Operation> operations, const RunRecord& record,
                             Verdict& verdict) {
  const RunPlan& plan = record.plan;
  if (plan.workload != "lock" || record.simulation || !plan.has_own_nodes() || record.dropped ||
      !plan.workload_script.empty() || verdict.validity != Validity::valid ||
      has_contention(operations)) {
    return;
  }
  add_doubt(verdict, {UnknownCause::too_few_changes},
            "no client ever asked for a lock that another one held; use more --clients, or fewer "
            "`workload.locks`");
}

}  // namespace faultrig
