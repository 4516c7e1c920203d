#include "campaign/minimize.hpp"

#include <gtest/gtest.h>

#include "experiment/simulated_run.hpp"
#include "nemesis/script.hpp"
#include "tests/campaign/plans_support.hpp"

namespace faultrig {
namespace {

// The one fault that this step strikes in a run of five nodes.
FaultRecord struck_by(const Options& step) {
  RunPlan plan = simulated_plan();
  plan.nodes = 5;
  plan.fault_script = {step};
  const std::vector<FaultRecord> faults = simulate(plan, raft_kv_manifest()).record.faults;
  EXPECT_EQ(faults.size(), 1u);
  return faults.at(0);
}

FaultRecord struck_by(const std::string& kind) {
  Options step("", "nemesis.script");
  step.set("fault", kind);
  step.set("at_ms", 700);
  step.set("for_ms", 400);
  return struck_by(step);
}

std::optional<Options> cut_for(const FaultRecord& fault) {
  return cut_in_place_of(fault, script_step(fault, *fault.ended), 5);
}

TEST(PlainerFault, a_cut_strikes_the_same_nodes_at_the_same_time) {
  for (const char* kind : {"pause-one", "kill-leader", "kill-majority", "power-minority"}) {
    const FaultRecord stop = struck_by(kind);
    const std::optional<Options> step = cut_for(stop);
    ASSERT_TRUE(step) << kind;
    const FaultRecord cut = struck_by(*step);
    EXPECT_EQ(cut.family, "partition") << kind;
    EXPECT_EQ(cut.targets, stop.targets) << kind;
    EXPECT_EQ(cut.started, stop.started) << kind;
    EXPECT_EQ(cut.ended, stop.ended) << kind;
    EXPECT_TRUE(cut.took_effect) << kind;
  }
}

TEST(PlainerFault, none_where_no_side_is_left_or_no_program_stops) {
  for (const char* kind : {"kill-all", "restart", "partition-one", "packet-loss", "clock-jump"}) {
    EXPECT_FALSE(cut_for(struck_by(kind))) << kind;
  }
}

}  // namespace
}  // namespace faultrig
