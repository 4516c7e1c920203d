// A run with its history and the verdicts on it: what every report is made of, whatever the run was
// made on.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "checkers/history/history.hpp"
#include "checkers/history/operation.hpp"
#include "experiment/judge.hpp"
#include "harness/client.hpp"
#include "harness/run/run_record.hpp"
#include "harness/run/service.hpp"
#include "workloads/lua/scripted_checker.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

struct JudgedRun {
  RunRecord record;
  History history;
  Judgement judgement;
  std::optional<ServiceRecord> service;  // where the main phase came to its end
  Figures figures;                       // that a workload in a file has measured, and its limits
  std::vector<FigureLimit> limits = {};
  // Faults of the record that the history has corrected since they were logged.
  std::vector<FaultRecord> corrected_faults = {};
};

// Checks by the checkers of the workload, within the budget of the record's plan, and asks whether
// there is evidence enough (evidence.hpp).
JudgedRun judge_run(RunRecord record, History history, const Workload& workload);

// The checker of sets takes the last reads of a history for final ones. If the run was cut short
// before those, an element that they lack may only be late, which makes that verdict unknown. The
// same holds for a queue whose drain waits for late elements, also if they were still arriving.
void doubt_losses_before_final_reads(const RunRecord& record, const History& history,
                                     Judgement& judgement);

// No anomaly of this run stands, and `why` is the cause: its verdict is unknown.
void doubt_anomalies(const std::string& why, Judgement& judgement,
                     UnknownCause cause = UnknownCause::not_deterministic);

CheckBudget budget_of(const RunPlan& plan);

// Checks the faults that were aimed at the leader against what the clients saw. A log line may name
// the wrong leader, such as the primary of another shard, but the history shows who took the
// writes.
//
// A fault missed if its target had clients and yet one other node acknowledged all the writes,
// either in the whole history or, without failing any, from before the fault until its end. Where
// followers forward requests several nodes acknowledge writes, and nothing is concluded. A leader
// that was really hit acknowledged writes before the fault, so its silence during it is no
// evidence.
//
// Cost: nothing without such faults; otherwise one pass over the history and a window per fault.

// Renames the faults that missed ("kill-one" for "kill-leader"). They do not count as effective if
// the plan asked for that kind by name. Adds a warning for each such kind that never hit a leader.
// Returns the records that it changed.
std::vector<FaultRecord> review_leader_faults(RunRecord& record,
                                              std::span<const Operation> operations,
                                              const ClientCodec& codec);

}  // namespace faultrig
