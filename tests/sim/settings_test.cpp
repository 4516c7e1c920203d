#include "harness/sim/settings.hpp"

#include <gtest/gtest.h>

#include <set>

#include "harness/errors.hpp"

namespace faultrig::sim {
namespace {

using std::chrono::microseconds;
using std::chrono::milliseconds;

RunPlan plan_of(const std::string& rest) {
  return read_plan("[run]\ntarget = \"fake\"\nbackend = \"sim\"\nseed = 1\nnodes = 3\n" + rest,
                   "plan.toml");
}

std::string refusal_of(const std::string& rest) {
  try {
    settings_of(plan_of(rest), {});
  } catch (const UsageError& error) {
    return error.what();
  }
  return "";
}

TEST(SimSettings, a_plan_says_what_the_world_is_like) {
  const SimulationSettings settings =
      settings_of(plan_of("clients = 7\ntimeout_ms = 250\n[target]\nbugs = [\"a\", \"b@n2\"]\n"
                          "[sim]\nlatency_min_us = 10\nlatency_max_us = 20\nreorder = true\n"
                          "sync_min_us = 30\nsync_max_us = 40\n"),
                  {{"option", Value(5)}});
  EXPECT_EQ(settings.seed, 1u);
  EXPECT_EQ(settings.clients, 7u);
  EXPECT_EQ(settings.timeout, milliseconds(250));
  EXPECT_EQ(settings.network.shortest, microseconds(10));
  EXPECT_EQ(settings.network.longest, microseconds(20));
  EXPECT_TRUE(settings.network.reorders);
  EXPECT_EQ(settings.disk.shortest_sync, microseconds(30));
  EXPECT_EQ(settings.disk.longest_sync, microseconds(40));
  ASSERT_EQ(settings.nodes.size(), 3u);
  EXPECT_EQ(settings.nodes[0].bugs, std::vector<std::string>{"a"});
  EXPECT_EQ(settings.nodes[1].bugs, (std::vector<std::string>{"a", "b"}));
  EXPECT_EQ(settings.nodes[2].options.at("option"), Value(5));
}

TEST(SimSettings, what_a_plan_leaves_open_is_usual_unless_the_faults_are_a_swarm) {
  const SimulationSettings usual = settings_of(plan_of(""), {});
  EXPECT_EQ(usual.network.shortest, NetworkTiming().shortest);
  EXPECT_EQ(usual.network.longest, NetworkTiming().longest);
  RunPlan swarm = plan_of("[nemesis]\nfaults = [\"swarm\"]\n");
  std::set<std::int64_t> latencies;
  std::set<bool> orders;
  for (swarm.seed = 1; *swarm.seed <= 20; ++*swarm.seed) {
    const SimulationSettings drawn = settings_of(swarm, {});
    EXPECT_LE(drawn.network.shortest, drawn.network.longest);
    EXPECT_LE(drawn.disk.shortest_sync, drawn.disk.longest_sync);
    latencies.insert(drawn.network.longest.count());
    orders.insert(drawn.network.reorders);
  }
  EXPECT_GT(latencies.size(), 15u);
  EXPECT_EQ(orders.size(), 2u);
}

TEST(SimSettings, what_makes_no_sense_is_refused_with_its_place) {
  EXPECT_NE(refusal_of("[sim]\nlatency_mn_us = 5\n").find("latency_min_us"), std::string::npos);
  EXPECT_NE(refusal_of("[sim]\nlatency_min_us = -1\n").find("plan.toml:7:1"), std::string::npos);
  EXPECT_NE(refusal_of("[sim]\nlatency_min_us = 50\nlatency_max_us = 40\n")
                .find("the maximum latency is less than the minimum"),
            std::string::npos);
  EXPECT_NE(refusal_of("[sim]\nsync_min_us = 50\nsync_max_us = 40\n")
                .find("the maximum sync is less than the minimum"),
            std::string::npos);
}

TEST(SimSettings, a_shortest_latency_above_the_usual_longest_raises_the_longest) {
  EXPECT_EQ(settings_of(plan_of("[sim]\nlatency_min_us = 9000\n"), {}).network.longest,
            microseconds(9'000));
}

TEST(SimSettings, an_end_that_is_given_moves_the_other_also_where_the_seed_draws) {
  RunPlan plan = plan_of("[nemesis]\nfaults = [\"swarm\"]\n[sim]\nlatency_max_us = 60\n");
  const SeededSettings read = read_settings(plan, {});
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    const SimulationSettings settings = read.with(seed);
    EXPECT_EQ(settings.network.longest, microseconds(60));
    EXPECT_LE(settings.network.shortest, microseconds(60));
  }
}

}  // namespace
}  // namespace faultrig::sim
