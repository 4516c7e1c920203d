// Computes the verdicts on a run: those of the history's checkers, the one on its faults
// (judge_faults.cpp), and those on invariants and liveness (judge_invariants.cpp).
#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "checkers/checker.hpp"
#include "checkers/history/history.hpp"
#include "checkers/verdict.hpp"
#include "harness/run/run_record.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

// All verdicts on one run, and the overall result.
struct Judgement {
  std::vector<Verdict> verdicts;
  Validity validity = Validity::unknown;
};

// Runs every checker. One that throws or exceeds the budget gives unknown. Then adds the verdicts
// on the run itself, unless `record` is null.
Judgement judge(const History& history, std::span<const std::unique_ptr<Checker>> checkers,
                const CheckBudget& budget, const RunRecord* record);

// A list may keep a row for a request that was rejected, which is then no effect of that request.
// A request that was rejected as a duplicate has a row too. Returns a history that allows for those
// rows, or nullopt if the run had none.
std::optional<History> with_declined_rows_allowed(const History& history, const RunRecord& record);

// Returns the names of all checkers that may give a verdict on a run of this workload: its own, and
// those that check the run's record.
std::vector<std::string> possible_verdicts(const Workload& workload);

// Returns the verdict "faults", which is valid, or unknown with Inactivity as its evidence. However
// clean its history, a run proves nothing if its faults never took effect, if it was cut short, or
// if not every node came back afterwards.
//
// A single fault without effect is only marked in the list of faults, but a whole family without
// effect makes the verdict unknown. A swarm names no family, so any one fault is enough.
Verdict judge_faults(const RunRecord& record);

// Returns a warning if the plan sets a parameter that none of its kinds of fault has, or else "".
std::string unused_fault_parameter(const RunPlan& plan);

// Returns invalid if the nodes violated an invariant. Only for runs that checked invariants.
Verdict judge_invariants(const RunRecord& record);

// Returns invalid if no client was served in time while only a majority was healed, and unknown if
// the run did not get that far. Only for plans that ask for this check.
Verdict judge_progress(const RunRecord& record);

// Returns invalid if the nodes did not agree in time after healing, and unknown if the run did not
// get that far. Only for plans that ask for this check, on a backend that can inspect the nodes'
// state.
Verdict judge_convergence(const RunRecord& record);

}  // namespace faultrig
