// What the default schedule leaves of a cluster, checked against a plain search over all
// majorities.
#include "nemesis/subject.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <bit>

#include "nemesis/nemesis.hpp"
#include "tests/nemesis/cluster_support.hpp"

namespace faultrig {
namespace {

using std::chrono::seconds;

Names names_of(std::size_t count) {
  Names names;
  for (std::size_t i = 1; i <= count; ++i) names.push_back(fmt::format("n{}", i));
  return names;
}

// The fewest nodes without which the rest is sound: tries every set.
std::size_t fewest_lost(const Damage& damage, const Names& nodes) {
  std::size_t fewest = nodes.size();
  for (unsigned kept = 0; kept < 1U << nodes.size(); ++kept) {
    const auto is_kept = [&](const std::string& name) {
      const auto place = std::find(nodes.begin(), nodes.end(), name) - nodes.begin();
      return (kept >> place & 1U) != 0;
    };
    const bool is_sound = std::none_of(damage.held.begin(), damage.held.end(), is_kept) &&
                          std::none_of(damage.cut.begin(), damage.cut.end(), [&](const Link& link) {
                            return is_kept(link.from) && is_kept(link.to);
                          });
    const auto lost = nodes.size() - static_cast<std::size_t>(std::popcount(kept));
    if (is_sound) fewest = std::min(fewest, lost);
  }
  return fewest;
}

TEST(NodesLost, OfTwoSidesTheSmaller) {
  const Names nodes = names_of(5);
  EXPECT_EQ(nodes_lost({}), 0u);
  EXPECT_EQ(nodes_lost({{}, between({"n2"}, nodes)}), 1u);
  EXPECT_EQ(nodes_lost({{}, between({"n1", "n2", "n3"}, {"n4", "n5"})}), 2u);
  EXPECT_EQ(nodes_lost({{"n4"}, between({"n1", "n2", "n3"}, {"n4", "n5"})}), 2u);
  EXPECT_EQ(nodes_lost({{"n1"}, between({"n1", "n2", "n3"}, {"n4", "n5"})}), 3u);
  EXPECT_EQ(nodes_lost({{}, majorities_ring(nodes)}), 3u);
}

RC_GTEST_PROP(NodesLost, IsNeverTooLow, ()) {
  const Names nodes = names_of(*rc::gen::inRange<std::size_t>(1, 7));
  Damage damage;
  for (const std::string& from : nodes) {
    if (*rc::gen::inRange(0, 4) == 0) damage.held.insert(from);
    for (const std::string& to : nodes) {
      if (from != to && *rc::gen::inRange(0, 4) == 0) damage.cut.insert({from, to});
    }
  }
  const std::size_t fewest = fewest_lost(damage, nodes);
  RC_ASSERT(nodes_lost(damage) >= fewest);
  RC_ASSERT((nodes_lost(damage) == 0) == (fewest == 0));
}

Damage damage_to(FakeCluster& cluster) {
  Damage damage;
  for (const std::string& node : cluster.nodes()) {
    if (cluster.status(node).state != NodeState::running) damage.held.insert(node);
    for (const std::string& other : cluster.nodes()) {
      if (cluster.link(node, other).block != LinkRule::Block::none) {
        damage.cut.insert({node, other});
      }
    }
  }
  return damage;
}

struct MajorityWeather {
  double with_majority = 0;                 // share of the time
  std::map<std::string, int> strikes;       // by family
  std::map<std::string, int> struck_alone;  // by node: how often it was among the targets
};

// Ten minutes of the plan's schedule on a cluster in memory.
MajorityWeather weather_of(const RunPlan& plan) {
  constexpr Time end = seconds(600);
  FakeCluster cluster(static_cast<std::size_t>(plan.nodes));
  Roles roles("");
  Nemesis nemesis = make_nemesis(read_faults(plan, scene_of(cluster)), plan.seed.value_or(0),
                                 cluster, roles, [](const FaultRecord&) {});
  Random random(1);
  GeneratorContext context;
  context.free = context.all = {nemesis_worker};
  context.random = &random;
  MajorityWeather weather;
  Duration good{};
  while (context.now < end) {
    const Offer offer = nemesis.schedule.offer(context);
    const auto& offered = std::get<OfferedOperation>(offer);
    const Time until = std::min(end, offered.time);
    const std::size_t majority = majority_of(cluster.nodes().size());
    const std::size_t lost = fewest_lost(damage_to(cluster), cluster.nodes());
    if (cluster.nodes().size() - lost >= majority) good += until - context.now;
    context.now = until;
    Invocation order;
    order.worker = nemesis_worker;
    order.f = offered.f;
    order.value = offered.value;
    nemesis.injector->apply(order, context.now);
    nemesis.schedule.take();
  }
  weather.with_majority = std::chrono::duration<double>(good) / std::chrono::duration<double>(end);
  for (const FaultRecord& fault : nemesis.injector->records()) {
    ++weather.strikes[fault.family];
    for (const std::string& node : fault.targets) ++weather.struck_alone[node];
  }
  return weather;
}

RunPlan plan_of(int nodes, std::vector<std::string> faults) {
  RunPlan plan;
  plan.seed = 1;
  plan.nodes = nodes;
  plan.faults = std::move(faults);
  return plan;
}

TEST(DefaultSchedule, LeavesAMajorityMostOfTheTime) {
  for (const int nodes : {1, 2, 3, 4, 5, 7}) {
    for (const auto& faults : {std::vector<std::string>{"partition", "kill"},
                               {"partition", "kill", "pause"},
                               {"partition", "kill", "pause", "power", "clock"}}) {
      const MajorityWeather weather = weather_of(plan_of(nodes, faults));
      EXPECT_GT(weather.with_majority, nodes < 3 ? 0.55 : 0.8) << nodes << " " << faults.size();
      for (const std::string& family : faults) {
        EXPECT_GT(weather.strikes.at(family), 60) << family << " on " << nodes;
      }
      for (const std::string& node : names_of(static_cast<std::size_t>(nodes))) {
        EXPECT_GT(weather.struck_alone.at(node), 20) << node << " of " << nodes;
      }
    }
  }
}

// Whether the first partition is the leader's.
bool opens_with_the_leader(const RunPlan& plan) {
  FakeCluster cluster(static_cast<std::size_t>(plan.nodes));
  const std::vector<FaultStreamOptions> streams = read_faults(plan, scene_of(cluster)).streams;
  return std::ranges::any_of(streams, [](const FaultStreamOptions& stream) {
    return stream.opening && stream.opening->order.kind == "partition-leader";
  });
}

TEST(DefaultSchedule, GivesOthersTheTimeToTakeOverFromTheLeader) {
  const RunPlan plan = plan_of(5, {"partition", "kill"});
  EXPECT_TRUE(opens_with_the_leader(plan));
  EXPECT_FALSE(opens_with_the_leader(plan_of(2, {"partition", "kill"})));
  EXPECT_FALSE(opens_with_the_leader(plan_of(5, {"partition-one", "kill"})));
  RunPlan simulated = plan, brief = plan, timed = plan;
  simulated.backend = "sim";
  brief.duration = seconds(10);
  timed.nemesis_options.set("duration_ms", Value(1'000));
  for (const RunPlan& other : {simulated, brief, timed}) EXPECT_FALSE(opens_with_the_leader(other));
}

TEST(DefaultSchedule, LeavesNoneMuchOfTheTimeWhenToldNotToCare) {
  RunPlan plan = plan_of(3, {"partition", "kill", "pause"});
  plan.nemesis_options.set("keep_majority", Value(false));
  EXPECT_LT(weather_of(plan).with_majority, 0.5);
}

TEST(DefaultSchedule, DoesWhatAPlanSpellsOut) {
  const auto kinds_alone = [](const RunPlan& plan) { return weather_of(plan).with_majority; };
  RunPlan plan = plan_of(3, {"kill-all"});
  const double as_named = kinds_alone(plan);
  EXPECT_LT(as_named, 0.5);
  plan.nemesis_options.set("keep_majority", Value(false));
  EXPECT_EQ(kinds_alone(plan), as_named);

  plan = plan_of(3, {"pause"});
  Options targets("", "nemesis.pause");
  targets.set("targets", Value::list({"all"}));
  plan.fault_options = {targets};
  EXPECT_LT(kinds_alone(plan), 0.5);
}

}  // namespace
}  // namespace faultrig
