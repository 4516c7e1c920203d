// Inside a deterministic VM: the moment at which a run can be kept and gone on with in another way,
// as often as one likes (live/machine/machine.hpp).
//
// From there on the plan may be another one in its seed and its faults. The cluster, the clients
// and what they have seen stay. Nothing before the moment may depend on whether there will be one:
// so every run looks for its moment in the same way, and most of them never find it.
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

class MachineTurn final : public RunObserver {
 public:
  MachineTurn();

  // What the run is to use instead of chance and a schedule of its own. Returns the plan that it is
  // to go by, which lives as long as this: the run waits for no drawn fault after a script took
  // over.
  const RunPlan& attach_to(RunContext& context, const Experiment& begun);
  RunHooks attach(RunParts& parts) override;
  void on_event(const Event& event) override;
  void note_in(RunRecord& record) override;

 private:
  std::optional<GeneratorPtr> look(Time now, Cluster& cluster);

  std::string repeat_with_;  // from outside
  RunPlan followed_;
  std::int64_t moment_;  // nanoseconds
  std::int64_t first_answer_ = INT64_MAX;
  RngReseeding reseeding_;
  std::optional<Roles> unused_;  // no order is executed by the injector of a borrowed schedule
  std::optional<Experiment> became_;
};

}  // namespace faultrig
