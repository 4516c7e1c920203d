#include "campaign/branches.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "experiment/simulated_run.hpp"
#include "harness/random.hpp"
#include "tests/campaign/plans_support.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// A run of faults that strike at random, some of which are needed for its failure, all together.
struct InventedRun {
  PastRun past{seconds(1), seconds(11), {}, {}};
  std::set<std::int64_t> needed;  // by at_ms

  explicit InventedRun(std::uint64_t seed) {
    Random random(seed);
    std::set<std::int64_t> times;
    while (times.size() < 6) times.insert(random.between(1'100, 10'900));
    for (const std::int64_t at : times) {
      FaultRecord fault;
      fault.id = static_cast<int>(past.faults.size()) + 1;
      fault.kind = "kill-one";
      fault.started = milliseconds(at);
      past.faults.push_back(fault);
      past.steps.emplace_back("", "nemesis.script").set("at_ms", at);
      if (random.chance({1, 3})) needed.insert(at);
    }
    if (needed.empty()) needed.insert(*times.begin());
  }
  TryBranch try_branch() const {
    return [this](const RunBranch& future) -> std::optional<bool> {
      std::set<std::int64_t> there;
      for (const Options& step : future.faults) there.insert(step.integer("at_ms", 0, 0, 99'999));
      return std::ranges::includes(there, needed);
    };
  }
};

TEST(Futures, the_last_fault_that_was_needed_makes_it_too_late_and_all_needed_ones_are_named) {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    const InventedRun run(seed);
    const TurningPoint point = turning_point(run.past, run.try_branch(), {});
    const Time last = milliseconds(*run.needed.rbegin());
    EXPECT_GT(point.inevitable_from, last) << "seed " << seed;
    EXPECT_LE(point.inevitable_from, last + milliseconds(10)) << "seed " << seed;
    std::set<std::int64_t> named;
    for (const DecidingFault& fault : point.faults) {
      named.insert(run.past.steps[fault.fault_index].integer("at_ms", 0, 0, 99'999));
      EXPECT_EQ(fault.without.failed, 0);
      EXPECT_TRUE(fault.with.all_failed());
    }
    EXPECT_EQ(named, run.needed) << "seed " << seed;
  }
}

TEST(Futures, what_needs_no_fault_and_what_does_not_come_back_are_told) {
  const InventedRun run(1);
  const auto always = [](const RunBranch&) -> std::optional<bool> { return true; };
  const TurningPoint sure = turning_point(run.past, always, {});
  EXPECT_EQ(sure.inevitable_from, run.past.begun);
  EXPECT_TRUE(describe_turning_point(sure, run.past, "linearizable")
                  .front()
                  .starts_with("The failure needs no fault"));
  const auto by_chance = [](const RunBranch& future) -> std::optional<bool> {
    return future.seed % 2 == 0;
  };
  const TurningPoint unsure = turning_point(run.past, by_chance, {});
  EXPECT_EQ(to_string(unsure.at_end), "5 of 10");
  EXPECT_TRUE(describe_turning_point(unsure, run.past, "linearizable")
                  .front()
                  .starts_with("The cause is unknown"));
}

TEST(Futures, one_fault_that_decides_at_once_takes_few_futures) {
  InventedRun run(1);
  run.needed = {run.past.steps.front().integer("at_ms", 0, 0, 99'999)};
  BranchOptions options;
  options.threads = 1;
  const TurningPoint point = turning_point(run.past, run.try_branch(), options);
  EXPECT_EQ(to_string(point.at_end), "10 of 10");
  EXPECT_EQ(to_string(point.at_before), "0 of 10");
  EXPECT_LE(point.branches_run, 36);
}

// One more future in ten fails with every second, so the first of them misleads.
TEST(Futures, a_border_that_is_a_matter_of_chance_is_where_all_futures_fail) {
  const InventedRun run(1);
  const auto by_and_by = [](const RunBranch& future) -> std::optional<bool> {
    return future.at > seconds(future.seed);
  };
  for (const unsigned threads : {1u, 3u}) {
    BranchOptions options;
    options.threads = threads;
    const TurningPoint point = turning_point(run.past, by_and_by, options);
    EXPECT_GT(point.inevitable_from, seconds(10));
    EXPECT_LE(point.inevitable_from, milliseconds(10'010));
    EXPECT_EQ(to_string(point.at_before), "9 of 10");
  }
}

std::vector<Operation> operations_before(const JudgedRun& run, Time moment) {
  std::vector<Operation> before;
  for (const Operation& operation : run.history.operations()) {
    if (operation.complete_time && *operation.complete_time < moment) {
      before.push_back(operation);
    }
  }
  return before;
}

TEST(Futures, a_simulated_run_is_the_same_up_to_its_branch_and_another_one_after_it) {
  const TargetManifest manifest = raft_kv_manifest();
  const std::string faults = "[nemesis]\nfaults = [\"partition\", \"kill\"]\n";
  const auto branch = [&](int seed) {
    return simulate(simulated_plan("", faults + "[sim]\nbranch_ms = 1200\nbranch_seed = " +
                                           std::to_string(seed) + "\n"),
                    manifest);
  };
  const JudgedRun whole = simulate(simulated_plan("", faults), manifest);
  const JudgedRun one = branch(1), other = branch(2), none = branch(0);
  const Time moment = milliseconds(1'200);
  EXPECT_GT(operations_before(whole, moment).size(), 20u);
  EXPECT_TRUE(operations_before(whole, moment) == operations_before(one, moment));
  EXPECT_TRUE(operations_before(whole, moment) == operations_before(other, moment));
  EXPECT_NE(one.record.simulation->digest, whole.record.simulation->digest);
  EXPECT_NE(one.record.simulation->digest, other.record.simulation->digest);
  EXPECT_EQ(branch(1).record.simulation->digest, one.record.simulation->digest);
  EXPECT_EQ(none.record.simulation->digest, whole.record.simulation->digest);
}

TEST(Futures, the_fault_comes_first_and_a_moment_is_named_only_where_the_share_jumps) {
  const InventedRun run(1);
  const auto report = [&](BranchFailures before, BranchFailures after) {
    const TurningPoint point{seconds(3), seconds(2), after, before, {{1, {0, after.total}, after}}};
    return describe_turning_point(point, run.past, "linearizable");
  };
  const auto names_moment = [&](BranchFailures before, BranchFailures after) {
    return report(before, after).back().starts_with("From 3.000 s on the failure was very likely");
  };
  EXPECT_TRUE(report({0, 10}, {10, 10}).front().starts_with("The failure depends on fault 2"));
  EXPECT_TRUE(report({0, 2}, {2, 2}).front().starts_with("The failure may depend on fault 2"));
  EXPECT_TRUE(names_moment({5, 10}, {10, 10}));
  EXPECT_TRUE(names_moment({0, 3}, {3, 3}));
  EXPECT_FALSE(names_moment({9, 10}, {10, 10}));
  EXPECT_FALSE(names_moment({93, 100}, {100, 100}));
  EXPECT_FALSE(names_moment({2, 4}, {4, 4})) << "too few futures to tell";
}

}  // namespace
}  // namespace faultrig
