#include "campaign/search/search.hpp"

#include <gtest/gtest.h>

#include <map>
#include <set>

#include "harness/errors.hpp"
#include "runner/simulation_runner.hpp"
#include "tests/campaign/plans_support.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;

struct Heard {
  JudgedRun run;
  std::vector<Event> events;
};

Heard hear(const RunPlan& plan) {
  Heard heard;
  SimulationExtras extras;
  extras.on_event = [&](const Event& event) { heard.events.push_back(event); };
  heard.run = simulate(plan, raft_kv_manifest(), extras);
  return heard;
}

// What clients did and saw before an instant.
std::string until(const std::vector<Event>& events, Time end) {
  std::string text;
  for (const Event& event : events) {
    if (event.time >= end) break;
    if (event.process >= 0) text += event.f + " " + event.value.to_string() + "\n";
  }
  return text;
}

// Plans that searches of release 0.3 have stored may have these.
TEST(RunVariant, a_branch_in_a_plan_is_the_same_run_up_to_its_moment) {
  const std::string faults = "[nemesis]\nfaults = [\"swarm\"]\n";
  const Heard before = hear(simulated_plan("", faults));
  const Heard after = hear(simulated_plan("", faults + "[sim]\nbranches = ['1500000 us: 7']\n"));
  EXPECT_EQ(until(after.events, milliseconds(1'500)), until(before.events, milliseconds(1'500)));
  EXPECT_NE(after.run.record.simulation->digest, before.run.record.simulation->digest);
}

TEST(RunVariant, an_empty_script_has_no_faults_and_keeps_what_came_before_the_first) {
  const std::string faults = "[nemesis]\nfaults = [\"swarm\"]\nfirst_ms = 1000\n";
  const Heard before = hear(simulated_plan("", faults));
  const Heard after = hear(simulated_plan("", faults + "scripted = true\n"));
  const Time first = before.run.record.faults.at(0).started;
  EXPECT_TRUE(after.run.record.faults.empty());
  EXPECT_EQ(after.run.judgement.validity, Validity::valid);
  EXPECT_EQ(until(after.events, first), until(before.events, first));
}

TEST(RunVariant, limits_hold_for_seeds_as_they_are_alone) {
  const RunPlan plan = simulated_plan("", "[check]\nlimits = \"p99 < 20ms\"\n");
  RunVariant variant;
  EXPECT_EQ(plan_of(plan, variant, {}).limits, plan.limits);
  variant.duration = milliseconds(500);
  EXPECT_EQ(plan_of(plan, variant, {}).limits, "");
}

TEST(RunVariant, a_crowd_has_more_clients_and_requests_within_bounds) {
  RunPlan plan = simulated_plan("", "");
  plan.clients = 5;
  plan.rate = 100;
  const ReadySimulation ready = read_simulation(plan, raft_kv_manifest());
  SearchTactic way;
  way.load = 4;
  const auto runner = make_simulation_runner(experiment_of(ready));
  const VariantOptions means = search_context(*runner).variant_options;
  const RunVariant variant = draw_run_variant(plan, way, 1, means, Random(1));
  EXPECT_FALSE(variant.is_plain_seed());
  EXPECT_EQ(plan_of(plan, variant, means).clients, 20);
  EXPECT_EQ(plan_of(plan, variant, means).rate, 400);
  plan.clients = 100;
  EXPECT_EQ(plan_of(plan, variant, means).clients, 100);
  EXPECT_TRUE(draw_run_variant(plan, way, 1, {}, Random(1)).is_plain_seed());  // as in a machine
}

std::multiset<std::string> families_in_storm(const std::string& nemesis, int injections) {
  const RunPlan plan = simulated_plan("", nemesis);
  const ReadySimulation ready = read_simulation(plan, raft_kv_manifest());
  const auto runner = make_simulation_runner(experiment_of(ready));
  const VariantOptions means = search_context(*runner).variant_options;
  const SearchTactic way{0.5, {}, {}, 0, 0.25, injections};
  const RunPlan storm = plan_of(plan, draw_run_variant(plan, way, 1, means, Random(1)), means);
  EXPECT_EQ(storm.rate, plan.rate / 4);
  EXPECT_EQ(storm.clients, plan.clients);
  std::multiset<std::string> families;
  std::map<std::string, Time> over;
  const Heard heard = hear(storm);
  for (const FaultRecord& fault : heard.run.record.faults) {
    families.insert(fault.family);
    EXPECT_LE(over[fault.family], fault.started) << "two of a family overlap";
    over[fault.family] = fault.ended.value_or(Time::max());
  }
  return families;
}

TEST(RunVariant, a_storm_has_each_family_of_the_plan_in_turn_and_no_other) {
  using Families = std::multiset<std::string>;
  EXPECT_EQ(families_in_storm("[nemesis]\nfaults = [\"swarm\"]\n", 7),
            (Families{"clock", "disk", "kill", "packet", "partition", "pause", "power"}));
  EXPECT_EQ(families_in_storm("[nemesis]\nfaults = [\"partition\", \"pause-one\"]\n", 4),
            (Families{"partition", "partition", "pause", "pause"}));
  EXPECT_EQ(families_in_storm("[nemesis]\nfaults = [\"kill-one\"]\n", 10).count("kill"), 10u);
  EXPECT_EQ(families_in_storm("", 4), Families{});
}

TEST(WorkShares, the_opening_costs_less_than_a_whole_run) {
  for (const double shortest : {0.04, 0.25, 0.5, 1.0}) {
    TacticScheduler shares(shortest);
    double length = 0;
    for (std::size_t way = 0; (way = shares.next()) != 0;) {
      length += std::max(shortest, search_tactics[way].thinned_length());
    }
    EXPECT_LT(length, 1) << shortest;
    EXPECT_EQ(length > 0, shortest < 1) << shortest;
  }
}

TEST(RunVariant, a_slower_network_is_asked_for_nothing_in_time) {
  const RunPlan plan = simulated_plan("progress_ms = 3000", "[nemesis]\nfaults = [\"swarm\"]\n");
  const ReadySimulation ready = read_simulation(plan, raft_kv_manifest());
  const auto runner = make_simulation_runner(experiment_of(ready));
  const VariantOptions means = search_context(*runner).variant_options;
  RunVariant variant;
  EXPECT_TRUE(variant.is_plain_seed());
  EXPECT_EQ(plan_of(plan, variant, means).progress, milliseconds(3'000));
  variant.latency = milliseconds(50);
  EXPECT_FALSE(variant.is_plain_seed());
  const RunPlan slow = plan_of(plan, variant, means);
  EXPECT_EQ(slow.progress, milliseconds(0));
  EXPECT_EQ(backend_options(slow, "sim").integer("latency_max_us", 0, 0, INT64_MAX), 50'000);
}

TEST(RunVariant, a_network_that_the_plan_describes_stays_as_it_is) {
  const RunPlan plan = simulated_plan("", "[sim]\nlatency_max_us = 900\n");
  const ReadySimulation ready = read_simulation(plan, raft_kv_manifest());
  const auto runner = make_simulation_runner(experiment_of(ready));
  EXPECT_FALSE(search_context(*runner).variant_options.slow_down);
}

TEST(RunVariant, what_is_promised_in_time_keeps_its_network_and_its_load) {
  RunPlan with_deadline = simulated_plan();
  with_deadline.rules = "raft.become_candidate: then raft.become_leader within 1s";
  for (const RunPlan& plan : {with_deadline, simulated_plan("converge_ms = 2000")}) {
    const ReadySimulation ready = read_simulation(plan, raft_kv_manifest());
    const auto runner = make_simulation_runner(experiment_of(ready));
    const VariantOptions means = search_context(*runner).variant_options;
    EXPECT_FALSE(means.slow_down);
    EXPECT_FALSE(means.allows_load_changes);
  }
}

TEST(RunVariant, a_wrong_branch_is_refused_with_its_place) {
  const auto refused = [](const std::string& branches) {
    return refusal(simulated_plan("", "[sim]\nbranches = " + branches + "\n"), raft_kv_manifest());
  };
  EXPECT_EQ(refused("[\"1000000 us: 7\", \"1000000 us: 8\"]"), "");
  EXPECT_NE(refused("[\"7\"]").find("`7` is not a valid branch"), std::string::npos);
  EXPECT_NE(refused("[\"-1 us: 7\"]"), "");
  EXPECT_NE(refused("[\"x us: 7\"]"), "");
  EXPECT_NE(refused("[\"2 us: 7\", \"1 us: 7\"]"), "");
  EXPECT_NE(refused("5"), "");
}

TEST(WorkShares, every_way_gets_its_share) {
  TacticScheduler shares;
  std::array<double, search_tactics.size()> work{};
  for (int i = 0; i < 2'000; ++i) {
    const std::size_t way = shares.next();
    work[way] += 10;
    shares.record_work(way, 10);
  }
  for (std::size_t way = 0; way < work.size(); ++way) {
    EXPECT_NEAR(work[way] / 20'000, search_tactics[way].share, 0.01) << way;
  }
}

}  // namespace
}  // namespace faultrig
