// A simulated run that would never end does end, as unknown, and says what kept it busy.
#include <gtest/gtest.h>

#include "campaign/seeds.hpp"
#include "experiment/simulated_run.hpp"
#include "tests/campaign/plans_support.hpp"

namespace faultrig {
namespace {

// Clients that never pause, and a network that takes no time: the clock stands still.
RunPlan endless_plan() {
  RunPlan plan = simulated_plan("progress_ms = 6000",
                                "[sim]\nlatency_min_us = 0\nlatency_max_us = 0\n"
                                "[workload]\nwrite_weight = 0\ncas_weight = 0\n");
  plan.rate = 0;
  return plan;
}

TEST(EndlessRun, IsUnknownWithItsCauseAndAccusesNobody) {
  const JudgedRun run = simulate(endless_plan(), raft_kv_manifest());
  EXPECT_EQ(run.judgement.validity, Validity::unknown);
  for (const Verdict& verdict : run.judgement.verdicts) {
    EXPECT_NE(verdict.validity, Validity::invalid) << verdict.checker;
  }
  EXPECT_NE(run.record.interrupted.why.find("is not making progress"), std::string::npos)
      << run.record.interrupted.why;
  const JudgedRun again = simulate(endless_plan(), raft_kv_manifest());
  EXPECT_EQ(again.record.simulation->digest, run.record.simulation->digest);
}

TEST(EndlessRun, IsOneUnknownSeedAmongOthers) {
  const auto [tally, results] = simulate_seeds(endless_plan(), {1, 2});
  EXPECT_EQ(tally.unknown, 2u);
  EXPECT_TRUE(tally.weak_seeds.empty());
  EXPECT_TRUE(results.front().reason().starts_with("the simulation is not making progress"))
      << results.front().reason();
}

}  // namespace
}  // namespace faultrig
