// A run with its history and its verdicts. All reports are made from this, on every backend.
#pragma once

#include <optional>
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
  // How well clients were served; set if the main phase ended.
  std::optional<ServiceRecord> service;
  ScriptMetrics figures;                       // measurements of a Lua workload
  std::vector<ScriptMetricLimit> limits = {};  // the limits that it sets on them
  // The faults that `review_leader_faults` has corrected since they were logged.
  std::vector<FaultRecord> corrected_faults = {};
};

// Checks the history with the workload's checkers, within the plan's budget, and checks that the
// run exercised the system enough (evidence.hpp).
JudgedRun judge_run(RunRecord record, History history, const Workload& workload);

// Turns a verdict of lost elements into unknown if the run was cut short before its final reads.
// The set checker treats the last reads of a history as final, but an element that they lack may
// only be late. The same holds for a queue whose drain waits for late elements, also if they were
// still arriving, and for a system that lags if the plan skips the final reads.
void downgrade_losses_before_final_reads(const RunRecord& record, const History& history,
                                         Judgement& judgement);

// Turns every invalid verdict into unknown, with `why` as its first reason. The overall result
// becomes unknown even if it was valid.
void downgrade_anomalies(const std::string& why, Judgement& judgement,
                         UnknownCause cause = UnknownCause::not_deterministic);

// Returns the limits that the plan sets for checking.
CheckBudget budget_of(const RunPlan& plan);

// Returns whether the run is invalid, and no other checkers than these have found it so.
bool has_anomalies_only_in(const Judgement& judgement,
                           std::initializer_list<std::string_view> checkers);

}  // namespace faultrig
