// The branch point of a run, as seen from inside a deterministic VM. The VM stops there for a
// snapshot, from which any number of branches can continue (live/machine/machine.hpp).
//
// A branch may have another seed and other faults, but keeps the cluster, the clients and the
// history so far. Nothing before that point may depend on whether the run will branch, so every run
// polls for it in the same way, although most never reach it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "experiment/conduct.hpp"
#include "harness/faults/roles.hpp"
#include "harness/rng_reseeding.hpp"
#include "harness/run/run_observer.hpp"
#include "runner/experiment.hpp"

namespace faultrig {

class VmBranchPoint final : public RunObserver {
 public:
  VmBranchPoint();

  // Installs hooks in `context` through which a branch replaces the random numbers and the schedule
  // of faults. Returns the plan to run, which lives as long as this object. Its random faults are
  // cleared if a script takes over, so that the run does not wait for them.
  const RunPlan& install_hooks(RunContext& context, const Experiment& begun);
  RunHooks attach(RunParts& parts) override;
  // Records the time of the first successful operation.
  void on_event(const Event& event) override;
  // Records the command that repeats the run. If the run has branched, the branch's plan replaces
  // the one in the record and in plan.toml.
  void note_in(RunRecord& record) override;

 private:
  // At the branch point, stops for a snapshot, then takes the branch's seed and plan and returns
  // its fault schedule. Returns nullopt before that point.
  std::optional<GeneratorPtr> branch_if_due(Time now, Cluster& cluster);

  std::string repeat_with_;  // the command that repeats the run from outside the VM
  RunPlan followed_;
  std::int64_t moment_;  // the time of the next branch point, in nanoseconds
  std::int64_t first_answer_ = INT64_MAX;
  RngReseeding reseeding_;
  std::optional<Roles> unused_;       // for a branch's nemesis, of which only the schedule is used
  std::optional<Experiment> became_;  // the experiment of the latest branch, if any
};

}  // namespace faultrig
