#include "campaign/search/search.hpp"

#include <gtest/gtest.h>

#include <map>

#include "campaign/search/corpus.hpp"
#include "campaign/search/simulated.hpp"
#include "tests/campaign/plans_support.hpp"

namespace faultrig {
namespace {

ReadySimulation raft_with(const std::string& bug) {
  RunPlan plan = simulated_plan("", "[nemesis]\nfaults = [\"swarm\"]\n");
  plan.duration = std::chrono::seconds(5);
  if (!bug.empty()) plan.bugs = {bug};
  return read_simulation(plan, raft_kv_manifest());
}

SearchReport searched(const ReadySimulation& ready, std::uint64_t runs, unsigned threads,
                      bool until_anomaly = false) {
  SearchOptions options;
  options.runs = runs;
  options.threads = threads;
  options.until_anomaly = until_anomaly;
  return search(ready.plan, simulated_ground(ready, outcome_of), options);
}

TEST(BehaviourSearch, a_clean_target_stays_clean) {
  const SearchReport result = searched(raft_with(""), 80, 2);
  EXPECT_EQ(result.runs, 80u);
  EXPECT_EQ(result.invalid, 0u) << result.anomalies.begin()->first << "\n"
                                << to_toml(result.first_anomaly->plan);
  EXPECT_GT(result.valid, 40u);
  EXPECT_GT(result.fresh, 8u);
  EXPECT_LT(result.fresh, 60u);
  EXPECT_GT(result.behaviours.back(), result.behaviours.front());
}

TEST(BehaviourSearch, the_number_of_threads_changes_nothing) {
  const ReadySimulation ready = raft_with("raft-double-vote");
  const SearchReport one = searched(ready, 40, 1);
  const SearchReport four = searched(ready, 40, 4);
  EXPECT_EQ(one.behaviours, four.behaviours);
  EXPECT_EQ(one.anomalies, four.anomalies);
  ASSERT_TRUE(one.first_anomaly && four.first_anomaly);
  EXPECT_EQ(one.first_anomaly->run, four.first_anomaly->run);
  EXPECT_EQ(one.first_anomaly->outcome.digest, four.first_anomaly->outcome.digest);
  const SearchReport first = searched(ready, 40, 4, true);
  ASSERT_TRUE(first.first_anomaly);
  EXPECT_EQ(first.runs, one.first_anomaly->run);
}

// Whatever a search has tried, its plan says all of it, also after a journey through a file.
TEST(BehaviourSearch, a_find_is_repeated_by_its_plan) {
  const ReadySimulation ready = raft_with("raft-no-persist-vote");
  SearchGround ground = simulated_ground(ready, outcome_of);
  int compared = 0;
  const auto run = ground.run;
  ground.run = [&](const RunPlan& plan, const RunVariant& variant, const auto& should_stop) {
    std::optional<SearchedRun> searched_run = run(plan, variant, should_stop);
    const RunPlan stored = read_plan(to_toml(plan), "plan.toml");
    const JudgedRun again = simulate(stored, ready.manifest);
    EXPECT_EQ(again.record.simulation->digest, searched_run->outcome.digest) << to_toml(plan);
    if (!variant.is_seed_alone()) ++compared;
    return searched_run;
  };
  SearchOptions options;
  options.runs = 40;
  options.threads = 1;
  search(ready.plan, ground, options);
  EXPECT_GT(compared, 15);
}

// A machine goes on from the state of the parent, so it must be told which one that is.
TEST(BehaviourSearch, a_branch_names_the_run_whose_past_it_shares) {
  const ReadySimulation ready = raft_with("");
  SearchGround ground = simulated_ground(ready, outcome_of);
  ground.means.branches_keep_length = true;
  std::map<std::uint64_t, RunPlan> plans;
  int branches = 0;
  ground.run = [&, run = ground.run](const RunPlan& plan, const RunVariant& variant,
                                     const auto& should_stop) {
    EXPECT_TRUE(plans.emplace(variant.number, plan).second);
    if (!variant.branches.empty()) {
      const RunPlan& parent = plans.at(variant.parent);
      EXPECT_LT(variant.parent, variant.number);
      EXPECT_EQ(plan.seed, parent.seed);
      EXPECT_EQ(plan.duration, parent.duration);
      ++branches;
    }
    return run(plan, variant, should_stop);
  };
  SearchOptions options;
  options.runs = 40;
  options.threads = 1;
  search(ready.plan, ground, options);
  EXPECT_GT(branches, 1);
}

TEST(BehaviourSearch, two_leaders_of_a_term_are_a_clash_to_go_back_to) {
  const auto shown_with = [](std::int64_t second_term) {
    NoteTaker notes;
    notes.on_trace(Time(1), 0, TraceEffect{"leads", Value::map({{"term", 3}})});
    notes.on_trace(Time(2), 1, TraceEffect{"leads", Value::map({{"term", second_term}})});
    return behaviour_of(notes.take(), {});
  };
  SearchCorpus corpus;
  corpus.learn(shown_with(4), {{}, {}, Time(0), Time(9)});
  EXPECT_FALSE(corpus.has_clash());
  corpus.learn(shown_with(3), {{}, {}, Time(0), Time(9)});
  ASSERT_TRUE(corpus.has_clash());
  Random random(1);
  EXPECT_EQ(corpus.pick_clash(random).moment.at, Time(2));
}

TEST(BehaviourSearch, a_stop_ends_it) {
  const ReadySimulation ready = raft_with("");
  SearchOptions options;
  options.runs = 100;
  options.threads = 1;
  std::uint64_t done = 0;
  options.progress = [&](const SeedsProgress& progress) { done = progress.done; };
  options.should_stop = [&] { return done >= 8; };
  const SearchReport result = search(ready.plan, simulated_ground(ready, outcome_of), options);
  EXPECT_TRUE(result.was_stopped);
  EXPECT_EQ(result.runs, 8u);
}

TEST(BehaviourSearch, runs_without_faults_can_be_searched) {
  RunPlan plan = simulated_plan();
  const ReadySimulation ready = read_simulation(plan, raft_kv_manifest());
  const SearchReport result = searched(ready, 24, 2);
  EXPECT_EQ(result.invalid, 0u);
  EXPECT_EQ(validity_of(result), Validity::valid);
}

TEST(BehaviourSearch, a_changed_run_that_tested_nothing_leaves_the_rest_valid) {
  SearchReport result;
  EXPECT_EQ(validity_of(result), Validity::unknown) << "no run at all";
  SeedOutcome outcome;
  outcome.validity = Validity::valid;
  EXPECT_FALSE(result.count(outcome, true));
  outcome.validity = Validity::unknown;
  result.count(outcome, false);
  EXPECT_EQ(validity_of(result), Validity::valid);
  result.count(outcome, true);
  EXPECT_EQ(validity_of(result), Validity::unknown);
  outcome.validity = Validity::invalid;
  EXPECT_TRUE(result.count(outcome, false));
  EXPECT_EQ(validity_of(result), Validity::invalid);
}

}  // namespace
}  // namespace faultrig
