#include "runner/foreign_items.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <vector>

#include "checkers/guarded_check.hpp"
#include "checkers/history/shown_text.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

// A torn or damaged record may come out as any value.
bool may_have_damaged_file(const RunRecord& record, const Operation& dequeue) {
  return std::ranges::any_of(record.faults, [&](const FaultRecord& fault) {
    return fault.took_effect && (fault.family == "power" || fault.family == "disk") &&
           fault.started < dequeue.complete_time;
  });
}

}  // namespace

void doubt_foreign_items(JudgedRun& run, const Workload& workload) {
  if (run.record.plan.workload != "queue" ||
      !has_anomalies_only_in(run.judgement, {"total-queue", "linearizable"})) {
    return;
  }
  std::vector<Operation> operations(run.history.operations().begin(),
                                    run.history.operations().end());
  std::set<Value> sent, foreign;
  for (const Operation& one : operations) {
    if (one.f == "enqueue") sent.insert(one.input);
  }
  if (sent.empty()) return;
  bool returns_own_items = false;
  for (Operation& one : operations) {
    if (one.f != "dequeue" || one.outcome != Outcome::ok || one.output.is_nil()) continue;
    if (one.output.is_integer() && Value(0) <= one.output && one.output <= *sent.rbegin()) {
      returns_own_items = returns_own_items || sent.contains(one.output);
      continue;
    }
    if (!foreign.insert(one.output).second || may_have_damaged_file(run.record, one)) return;
    one.outcome = Outcome::fail;
    one.output = Value();
  }
  if (foreign.empty() || !returns_own_items) return;
  const History history = history_of(operations);
  const auto passes = [&](const auto& checker) {
    return guarded_check(*checker, history, budget_of(run.record.plan)).validity !=
           Validity::invalid;
  };
  if (!std::ranges::all_of(workload.checkers, passes)) return;
  downgrade_anomalies(
      fmt::format("{} came out that no client sent, such as {}; unless the queue starts with "
                  "delayed items or has another producer, that is a bug",
                  counted(foreign.size(), "item"), shown(foreign.begin()->to_string())),
      run.judgement, UnknownCause::undecided);
}

}  // namespace faultrig
