// All verdicts on one run, and the one that counts.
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

struct Judgement {
  std::vector<Verdict> verdicts;
  Validity validity = Validity::unknown;
};

// Every checker under guard, then the verdict on the faults themselves.
Judgement judge(const History& history, std::span<const std::unique_ptr<Checker>> checkers,
                const CheckBudget& budget, const RunRecord* record);

// The names of all checkers that may have a verdict on a run of this workload: its own, and those
// that check what the run was like.
std::vector<std::string> possible_verdicts(const Workload& workload);

// Checks that the faults took effect. A run whose faults never took effect, that was cut short, or
// that did not come back to life afterwards with every node has shown nothing, however clean its
// history looks.
// Implemented in judge_faults.cpp.

// Checker "faults": valid, or unknown with Inactivity. A single fault without effect is only
// marked in the list of faults; a family that never took effect makes it unknown. With a swarm,
// which asks for no family, it is unknown when no fault at all did.
Verdict judge_faults(const RunRecord& record);

// The verdicts on what a run saw inside the target: invariants of its nodes, progress with only a
// majority healed, and convergence with everything healed.
// Implemented in judge_invariants.cpp.

// Invalid when one was broken. Only for runs that watched over invariants.
Verdict judge_invariants(const RunRecord& record);

// Invalid when no client was served within the promise; unknown when the run did not get so far.
// Only for plans that ask for it.
Verdict judge_progress(const RunRecord& record);

// Invalid when the nodes did not agree within the promise; unknown when the run did not get so far.
// Only for plans that ask for it, on a backend that sees into the nodes.
Verdict judge_convergence(const RunRecord& record);

}  // namespace faultrig
