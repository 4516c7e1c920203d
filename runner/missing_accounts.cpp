#include "runner/missing_accounts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>

#include "checkers/invariants/transfers.hpp"
#include "checkers/promises.hpp"
#include "harness/run/operation_errors.hpp"
#include "reports/words.hpp"

namespace faultrig {

void note_missing_accounts(JudgedRun& run) {
  constexpr int min_transfers = 5;
  if (run.record.plan.workload != "bank") return;
  std::set<std::string> accounts;
  for (const Operation& read : run.history.operations()) {
    if (read.f != "read" || !read.output.is_map()) continue;
    if (!accounts.empty() && read.output.as_map().size() != accounts.size()) return;
    for (const auto& [account, balance] : read.output.as_map()) accounts.insert(account);
  }
  int transfers = 0, rejected = 0;
  for (const Operation& one : run.history.operations()) {
    if (one.f != "transfer" || !accounts.contains(one.input.field_or_nil("from").to_string()) ||
        accounts.contains(one.input.field_or_nil("to").to_string())) {
      continue;
    }
    // Such a failure says nothing about the destination.
    if (one.outcome == Outcome::fail && (is_declined_transfer(one.outcome, one.error) ||
                                         transport_failure_of(one.error.value_or("")))) {
      continue;
    }
    ++transfers;
    if (one.outcome == Outcome::fail) ++rejected;
  }
  if (transfers < min_transfers) return;
  const std::string advice = fmt::format(
      "every read lists only {}, but transfers also go to others; set `workload.accounts` to the "
      "number that the bank has",
      counted(accounts.size(), "account"));
  const bool has_other_anomaly =
      std::ranges::any_of(run.judgement.verdicts, [](const Verdict& one) {
        return one.validity == Validity::invalid && one.checker != "bank" &&
               one.checker != TransfersChecker::verdict_name && !is_promise(one.checker);
      });
  if (run.judgement.validity == Validity::invalid && !has_other_anomaly &&
      2 * rejected < transfers) {
    return downgrade_anomalies(advice, run.judgement, UnknownCause::undecided);
  }
  run.record.warnings.push_back(advice);
}

}  // namespace faultrig
