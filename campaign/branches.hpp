// Branches of a run: what else could have happened, and the changed plans that find out.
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

// Explores the branches of a failed run: the faults without which it does not fail, and the moment
// from which the failure was very likely.
//
// Idea: a run goes on from a moment many times, each time with other chance. Where all of these
// futures fail although nothing further strikes, it was too late by then. Halving the time between
// a moment that leaves a way out and one that does not finds the border. A fault decided it when
// the futures from its start fail with it and do not fail without it. Source: the idea of branching
// from moments is that of Antithesis' multiverse debugging.
//
// Cost: where one fault decides at once, some thirty-five futures, and six for each needless fault
// before it. A border that is a matter of chance takes up to ten for each of about ten moments.

// A run up to `at`, and from there on with the chance of another seed. What strikes is in `faults`,
// steps of a script over the whole run; until `at` it is what had struck.
struct RunBranch {
  Time at{};
  std::uint64_t seed = 1;
  std::vector<Options> faults;
};
// Whether it fails as the run did; nothing when it was broken off. Called on several threads.
using TryBranch = std::function<std::optional<bool>(const RunBranch&)>;

// How many of so many futures failed.
struct Share {
  int failed = 0;
  int of = 0;
  bool is_all() const { return of > 0 && failed == of; }
};
std::string to_string(const Share& share);  // "3 of 10"

struct BranchOptions {
  int count = 10;        // of each share
  unsigned threads = 2;  // futures at a time
  Time precision = std::chrono::milliseconds(10);
  Cancellation cancellation;
  std::function<void(int)> progress;  // told how many futures there were so far; may be empty
};

// A run as far as this looks at it.
struct PastRun {
  Time begun{};                     // clients were served from then on
  Time ended{};                     // nothing that decides it comes later
  std::vector<FaultRecord> faults;  // in the order of their starts
  std::vector<Options> steps;       // the same as a script
};

struct DecidingFault {
  std::size_t place = 0;  // in PastRun::faults
  Share without, with;
};
struct TurningPoint {
  Time too_late{};  // from then on all futures fail
  Time before{};    // the last moment known to leave a way out; the same where there was none
  Share at_end, at_before;            // from too_late, or the end where it never was; from `before`
  std::vector<DecidingFault> faults;  // of those before, in their order
  int futures = 0;                    // tried
  bool was_stopped = false;           // before all was known
};
// The moment and the faults that decided a failed run. Where not even its end fails again in all
// futures, `at_end` says so and nothing else is known.
TurningPoint turning_point(const PastRun& run, const TryBranch& try_branch,
                           const BranchOptions& options);

// The same in sentences, for the story: first the faults, then the moment, if the share of failures
// jumps there by more than chance explains. `failure`: "linearizable".
std::vector<std::string> sentences(const TurningPoint& point, const PastRun& run,
                                   const std::string& failure);

// Runs that are made from an earlier run: its plan with other faults, from a moment of its past.

// The plan under a name that ends in `label`, and without its expectation.
RunPlan derived_plan(RunPlan plan, const std::string& label);

// Whether a check of the plan may have a deadline. Those hold only for the plan's own load, network
// and speed.
bool may_check_by_time(const RunPlan& plan, const TargetManifest& manifest);

// The past of `run`, ending early enough to prevent a fault that was injected `at`.
SharedPast past_before(Time at, const Trial& run);
// The last moment from which the run can go on differently.
Time last_branch_point(const RunRecord& record, const RunPlan& plan);

// The run as `faultrig branch` looks at it. Requires that its main phase has ended.
PastRun past_of(const Runner& runner, const Trial& run);
// The request for a branch of `run`.
RunRequest branch_request(const Runner& runner, const Trial& run, const RunBranch& future);

}  // namespace faultrig
