// Derives new runs from an earlier one, and uses them to explain a failure: which faults it needed,
// and from which moment it was all but inevitable.
//
// Idea: continue the run from one moment many times, each time with a different seed. If all these
// branches fail without any further fault, the failure was already inevitable then. A binary search
// over time finds the earliest such moment. A fault was decisive if the branches from its start
// fail with it and do not fail without it. Source: Antithesis' multiverse debugging.
//
// Cost: about 35 branches if one fault decides the outcome at once, plus six for each unnecessary
// fault before it. If the probability of failure rises gradually, up to ten branches for each of
// about ten moments.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/faults/fault_injector.hpp"
#include "harness/plan/options.hpp"
#include "runner/interruption.hpp"
#include "runner/runner.hpp"

namespace faultrig {

// A run that equals the original up to `at`, and then makes its random choices with `seed`.
// `faults` is the nemesis script of the whole run; up to `at` it has the original's faults.
struct RunBranch {
  Time at{};
  std::uint64_t seed = 1;
  std::vector<Options> faults;
};
// Runs a branch and returns whether it fails like the original, or nothing if it was cancelled. It
// is called from several threads.
using TryBranch = std::function<std::optional<bool>(const RunBranch&)>;

// The result of a set of branches: `failed` out of `total` failed.
struct BranchFailures {
  int failed = 0;
  int total = 0;
  bool all_failed() const { return total > 0 && failed == total; }
};
std::string to_string(const BranchFailures& share);  // "3 of 10"

struct BranchOptions {
  int count = 10;                                  // branches to run for each `BranchFailures`
  unsigned threads = 2;                            // branches that run in parallel
  Time precision = std::chrono::milliseconds(10);  // at which the binary search stops
  Cancellation cancellation;
  std::function<void(int)> progress;  // receives the number of branches run so far; may be empty
};

// What the analysis needs to know about the original run.
struct PastRun {
  Time begun{};                     // when the workload started
  Time ended{};                     // the last moment at which a branch can start
  std::vector<FaultRecord> faults;  // in the order of their starts
  std::vector<Options> steps;       // the same faults as steps of a nemesis script
};

// A fault that the failure depended on.
struct DecidingFault {
  std::size_t fault_index = 0;   // its index in PastRun::faults
  BranchFailures without, with;  // how many branches failed without it and with it
};
struct TurningPoint {
  Time inevitable_from{};  // all branches from this moment on fail
  // The last moment from which some branch did not fail; equals `inevitable_from` if there is none.
  Time before{};
  // The results of the branches from `inevitable_from` (or from the end of the run, if the failure
  // never became inevitable) and of those from `before`.
  BranchFailures at_end, at_before;
  std::vector<DecidingFault> faults;  // the decisive faults before that moment, in order
  int branches_run = 0;               // the number of branches that were run
  bool was_stopped = false;           // the analysis was cancelled and is incomplete
};
// Finds the moment and the faults that made a run fail. If not even the branches from its end all
// fail, only `at_end` is meaningful.
TurningPoint turning_point(const PastRun& run, const TryBranch& try_branch,
                           const BranchOptions& options);

// Describes a turning point for the report: first the faults, then the moment, if the failure rate
// rises significantly there. `failure` names what failed, such as "linearizable".
std::vector<std::string> describe_turning_point(const TurningPoint& point, const PastRun& run,
                                                const std::string& failure);

// Returns the plan with a name that ends in `label`, and without its expected verdict.
RunPlan derived_plan(RunPlan plan, const std::string& label);

// Returns the script step that injects this fault in another live run. A fault that targets the
// leader keeps only its kind and timing. `end` is the end of the main phase.
Options repeatable_step(const FaultRecord& fault, Time end);

// Returns whether any check of the plan may depend on a time limit, such as convergence or a timed
// rule. Such limits hold only under the plan's own load, network and clock speed.
bool may_have_deadlines(const RunPlan& plan, const TargetManifest& manifest);

// Returns the prefix of `run` that another run can share. It ends early enough to leave out a fault
// that was injected at time `at`.
SharedPast past_before(Time at, const Trial& run);
// Returns the last moment at which a branch of the run can start.
Time last_branch_point(const RunRecord& record, const RunPlan& plan);

// Extracts the input of `turning_point` from a run. Requires that its main phase has ended.
PastRun past_of(const Runner& runner, const Trial& run);
// Returns the request with which `runner` runs this branch of `run`.
RunRequest branch_request(const Runner& runner, const Trial& run, const RunBranch& future);

}  // namespace faultrig
