// What a plan asks beside the promise of its workload holds in a simulation as it does live.
#include <gtest/gtest.h>

#include "checkers/built_in_checks.hpp"
#include "experiment/simulated_run.hpp"
#include "tests/campaign/plans_support.hpp"

namespace faultrig {
namespace {

// Raft is asked for ids, so no request fails for its content. Clients that are refused rest, and
// fail seldom.
Validity availability_under(const std::string& step) {
  RunPlan plan = simulated_plan(
      "",
      "[check]\navailability = \"0.95\"\n[[nemesis.script]]\nat_ms = 1000\nfor_ms = 8000\n" + step);
  plan.workload = "unique_ids";
  plan.clients = 12;
  plan.duration = std::chrono::seconds(10);
  const JudgedRun run = simulate(plan, raft_kv_manifest());
  for (const Verdict& verdict : run.judgement.verdicts) {
    if (verdict.checker == checks::availability) return verdict.validity;
  }
  ADD_FAILURE() << "availability was not judged";
  return Validity::unknown;
}

TEST(GoalsOfAPlan, a_partition_between_nodes_is_no_excuse) {
  EXPECT_EQ(availability_under("fault = \"partition-one\"\n"), Validity::invalid);
  EXPECT_EQ(availability_under("fault = \"partition-cut\"\nlinks = [\"n1 -> n2\", \"n1 -> n3\", "
                               "\"n2 -> n1\", \"n3 -> n1\"]\n"),
            Validity::invalid);
}

TEST(GoalsOfAPlan, a_node_that_is_down_is_excused) {
  EXPECT_EQ(availability_under("fault = \"kill-one\"\n"), Validity::valid);
}

TEST(GoalsOfAPlan, a_client_that_is_cut_off_is_excused) {
  EXPECT_EQ(availability_under("fault = \"partition-clients\"\n"), Validity::valid);
}

// A write takes one round trip to the leader, and one from there to a follower.
Duration quickest_write(const std::string& sim) {
  const RunPlan plan = simulated_plan("", "[sim]\nlatency_min_us = 20000\n" + sim);
  Duration quickest = Duration::max();
  const JudgedRun run = simulate(plan, raft_kv_manifest());
  for (const Operation& operation : run.history.operations()) {
    if (operation.outcome != Outcome::ok || operation.f != "write") continue;
    quickest = std::min(quickest, *operation.complete_time - operation.invoke_time);
  }
  return quickest;
}

TEST(GoalsOfAPlan, near_clients_are_spared_the_latency_between_nodes) {
  using std::chrono::milliseconds;
  EXPECT_GE(quickest_write(""), milliseconds(80));
  const Duration near = quickest_write("near_clients = true\n");
  EXPECT_GE(near, milliseconds(40));
  EXPECT_LT(near, milliseconds(60));
}

}  // namespace
}  // namespace faultrig
