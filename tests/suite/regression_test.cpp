// Seeds that failed are kept, and come back as cells.
#include "campaign/suite/regression.hpp"

#include <gtest/gtest.h>

#include "campaign/suite/selection.hpp"

namespace faultrig {
namespace {

const std::string two_faults =
    "[matrix]\ntargets = [\"raft_kv\"]\nfaults = [\"kill\", \"clock\"]\nbackends = \"sim\"\n"
    "seeds = \"1..2\"\n";

SuiteResults failed_seeds(std::initializer_list<const char*> seeds) {
  SuiteResults results;
  for (const char* seed : seeds) {
    CellResult cell;
    cell.id = std::string("raft_kv/clock/sim/seed=") + seed;
    cell.seed = seed;
    cell.backend = "sim";
    cell.status = CellStatus::anomaly;
    cell.findings = {"linearizable: stale read"};
    results.cells.push_back(std::move(cell));
  }
  return results;
}

TEST(RegressionSeeds, are_kept_once_and_run_first) {
  const SuiteResults results = failed_seeds({"2", "18446744073709551615"});
  std::string kept = new_regression_seeds("", "seeds.toml", results);
  EXPECT_EQ(new_regression_seeds(kept, "seeds.toml", results), "") << kept;
  Suite suite = read_suite(two_faults, "suite.toml");
  add_regression_seeds(kept, "seeds.toml", suite);
  ASSERT_EQ(suite.cells.size(), 5u) << "seed 2 was there";
  const std::vector<Cell> order = most_valuable_first(suite.cells, {"raft_kv/kill/sim/seed=2"});
  EXPECT_EQ(order.at(0).id, "raft_kv/clock/sim/seed=2");
  EXPECT_EQ(order.at(1).id, "raft_kv/clock/sim/seed=18446744073709551615");
  EXPECT_EQ(order.at(1).seed, 18'446'744'073'709'551'615u);
  EXPECT_EQ(order.at(2).id, "raft_kv/kill/sim/seed=2");
}

TEST(RegressionSeeds, of_a_combination_that_is_gone_wait) {
  Suite suite = read_suite(two_faults, "suite.toml");
  add_regression_seeds("[[seed]]\ncell = \"other/kill\"\nseed = 3\n", "seeds.toml", suite);
  EXPECT_EQ(suite.cells.size(), 4u);
}

TEST(RegressionSeeds, refuse_what_they_do_not_know) {
  Suite suite = read_suite(two_faults, "suite.toml");
  for (const char* text : {"[[seed]]\ncell = \"a\"\n", "[[seed]]\nseed = -1\n", "[[seeds]]\n",
                           "[[seed]]\nsede = 1\n", "seed = 1\n"}) {
    EXPECT_THROW(add_regression_seeds(text, "seeds.toml", suite), UsageError) << text;
  }
}

TEST(Selection, a_budget_that_ends_early_has_seen_every_combination) {
  const Suite suite = read_suite(two_faults, "suite.toml");
  const std::vector<Cell> order = most_valuable_first(suite.cells, {});
  EXPECT_EQ(order.at(0).id, "raft_kv/kill/sim/seed=1");
  EXPECT_EQ(order.at(1).id, "raft_kv/clock/sim/seed=1");
}

TEST(Selection, fresh_seeds_take_turns_with_those_of_the_file) {
  const Suite suite = read_suite(std::string(two_faults) + "fresh_seeds = 2\n", "suite.toml");
  std::vector<std::string> order;
  for (const Cell& cell : most_valuable_first(suite.cells, {})) order.push_back(cell.id);
  ASSERT_EQ(order.size(), 8u);
  order.resize(5);
  EXPECT_EQ(order,
            (std::vector<std::string>{"raft_kv/kill/sim/seed=1", "raft_kv/clock/sim/seed=1",
                                      "raft_kv/kill/sim/seed=fresh1",
                                      "raft_kv/clock/sim/seed=fresh1", "raft_kv/kill/sim/seed=2"}));
}

TEST(Selection, what_failed_is_known_until_it_passes) {
  const auto cell = [](const std::string& id, CellStatus standing, const std::string& seed = "") {
    CellResult result;
    result.id = id;
    result.status = standing;
    result.seed = seed;
    return result;
  };
  SuiteResults whole, part, repetitions;
  whole.cells = {cell("raft_kv/kill/sim/seed=1", CellStatus::anomaly),
                 cell("raft_kv/kill/sim/seed=2", CellStatus::anomaly),
                 cell("raft_kv/clock/sim/seed=1", CellStatus::passed),
                 cell("raft_kv/clock/sim/seed=2", CellStatus::passed)};
  part.cells = {cell("raft_kv/kill/sim/seed=1", CellStatus::passed),
                cell("raft_kv/kill/sim/seed=2", CellStatus::not_run)};
  repetitions.cells = {cell("raft_kv/clock/sim/seed=2/run=1", CellStatus::unknown),
                       cell("raft_kv/clock/sim/seed=2/run=2", CellStatus::passed)};
  SuiteResults earlier;
  for (const SuiteResults* older : {&repetitions, &part, &whole})
    add_older_results(earlier, *older);
  const Suite suite = read_suite(two_faults, "suite.toml");
  const std::vector<Cell> left = not_passed_in(suite.cells, earlier);
  ASSERT_EQ(left.size(), 2u);
  EXPECT_EQ(left.at(0).id, "raft_kv/kill/sim/seed=2");
  EXPECT_EQ(left.at(1).id, "raft_kv/clock/sim/seed=2");
}

TEST(Selection, a_fresh_seed_that_failed_is_taken_again) {
  const Suite suite = read_suite("[matrix]\ntargets = [\"raft_kv\"]\n", "suite.toml");
  SuiteResults earlier;
  earlier.cells.emplace_back();
  earlier.cells.back().id = "raft_kv/seed=fresh1";
  earlier.cells.back().status = CellStatus::anomaly;
  earlier.cells.back().seed = "4711";
  EXPECT_EQ(not_passed_in(suite.cells, earlier).at(0).seed, 4711u);
}

TEST(Selection, repetitions_of_a_simulation_have_seeds_of_their_own) {
  const Suite suite = read_suite(two_faults, "suite.toml");
  const std::vector<Cell> cells = repeated(suite.cells, 3);
  ASSERT_EQ(cells.size(), 12u);
  std::set<std::uint64_t> seeds;
  for (const Cell& cell : with_ids_like(cells, {"kill/sim/seed=1"})) seeds.insert(*cell.seed);
  EXPECT_EQ(seeds.size(), 3u);
  EXPECT_TRUE(seeds.contains(1)) << "the first is the seed itself";
}

TEST(RegressionSeeds, of_a_vm_say_when_their_image_has_changed) {
  SuiteResults results = failed_seeds({"2"});
  results.cells.front().image = "before";
  const std::string kept = new_regression_seeds("", "seeds.toml", results);
  EXPECT_TRUE(changed_image_warnings(kept, "seeds.toml", results).empty());
  results.cells.front().image = "after";
  EXPECT_EQ(changed_image_warnings(kept, "seeds.toml", results).size(), 1U);
  // If it still fails, it is kept for the new image as well.
  const std::string both = kept + new_regression_seeds(kept, "seeds.toml", results);
  EXPECT_TRUE(changed_image_warnings(both, "seeds.toml", results).empty());
}

}  // namespace
}  // namespace faultrig
