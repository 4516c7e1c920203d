#include "campaign/campaign.hpp"

#include <gtest/gtest.h>

#include <map>

#include "campaign/seeds.hpp"
#include "tests/campaign/plans_support.hpp"

namespace faultrig {
namespace {

using RunCounts = std::map<std::string, std::uint64_t>;

TEST(UnknownRuns, the_cause_decides_what_is_counted_together) {
  UnknownRuns runs;
  EXPECT_TRUE(runs.empty());
  runs.add({UnknownCause::silent_node, "n1"}, "n1 was asked 17 times");
  runs.add({UnknownCause::silent_node, "n1"}, "quite other words");
  runs.add({UnknownCause::silent_node, "n2"}, "n2 was asked 17 times");
  runs.add({UnknownCause::never_ready}, "not ready", 2);
  runs.add({UnknownCause::never_ready}, "not ready");
  EXPECT_EQ(runs.counts(), (RunCounts{{"for example: n1 was asked 17 times", 2},
                                      {"n2 was asked 17 times", 1},
                                      {"not ready", 3}}));
}

TEST(UnknownRuns, a_run_showed_too_little_only_if_nothing_else_is_in_doubt) {
  const auto is_weak = [](const std::vector<WhyUnknown>& causes) {
    std::vector<Verdict> verdicts(causes.size());
    for (std::size_t i = 0; i < causes.size(); ++i) add_doubt(verdicts[i], causes[i], "reason");
    return lacks_evidence(verdicts);
  };
  EXPECT_FALSE(is_weak({}));
  EXPECT_TRUE(is_weak({{UnknownCause::fault_without_effect}, {UnknownCause::too_few_changes}}));
  EXPECT_TRUE(is_weak({{UnknownCause::no_success, "cas"}}));
  EXPECT_FALSE(is_weak({{UnknownCause::no_success}}));
  EXPECT_FALSE(is_weak({{UnknownCause::too_few_changes}, {UnknownCause::no_recovery}}));
  EXPECT_FALSE(is_weak({{UnknownCause::undecided, "linearizable"}}));
}

TEST(UnknownRuns, a_seed_knows_why_it_is_unknown) {
  const RunPlan plan =
      simulated_plan("", "[nemesis]\nfaults = [\"kill\"]\n[nemesis.kill]\nfirst_ms = 3600000\n");
  const SimulatedSeeds seeds = simulate_seeds(plan, {1, 3});
  ASSERT_EQ(seeds.tally.unknown, 3U);
  for (const RunResult& result : seeds.results) {
    EXPECT_EQ(result.why(), (WhyUnknown{UnknownCause::fault_missed, "kill"})) << result.reason();
  }
}

}  // namespace
}  // namespace faultrig
