#include "campaign/suspect_checks.hpp"

#include "checkers/built_in_checks.hpp"
#include "checkers/possible_anomaly.hpp"

namespace faultrig {

SuspectChecks::CheckAndWorkload SuspectChecks::key_of(const std::string& check,
                                                      const Trial& trial) {
  const bool looks_at_nodes =
      check == checks::catch_up || check == checks::crashes || check == checks::invariants;
  return {check, looks_at_nodes ? "" : trial.run.record.plan.workload};
}

void SuspectChecks::learn_from(const Trial& trial) {
  const std::lock_guard lock(mutex_);
  for (const Verdict& verdict : trial.result.verdicts) {
    if (verdict.validity == Validity::valid) {
      mistakes_.erase(key_of(verdict.checker, trial));
    } else if (verdict.why.subject == suspect_setup && !verdict.reasons.empty() &&
               trial.run.record.faults.empty()) {
      mistakes_.try_emplace(key_of(verdict.checker, trial), verdict.reasons.front());
    }
  }
}

std::string SuspectChecks::mistake_behind(const std::string& check, const Trial& trial) const {
  const std::lock_guard lock(mutex_);
  const auto found = mistakes_.find(key_of(check, trial));
  return found == mistakes_.end() ? "" : found->second;
}

}  // namespace faultrig
