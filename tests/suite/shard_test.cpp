// Shards share a suite among machines, and merging their results gives that of one machine.
#include "campaign/suite/selection.hpp"

#include <gtest/gtest.h>

#include <set>

#include "campaign/suite/results.hpp"
#include "harness/errors.hpp"
#include "harness/random.hpp"

namespace faultrig {
namespace {

std::vector<Cell> some_cells(std::size_t count) {
  std::vector<Cell> cells(count);
  for (std::size_t i = 0; i < count; ++i) cells[i].id = "raft_kv/kill/seed=" + std::to_string(i);
  return cells;
}

std::set<std::string> ids_in(const std::vector<Cell>& cells) {
  std::set<std::string> ids;
  for (const Cell& cell : cells) ids.insert(cell.id);
  return ids;
}

SuiteResults times_of(const std::vector<Cell>& cells) {
  SuiteResults times;
  for (std::size_t i = 0; i < cells.size(); i += 2) {
    CellResult cell;
    cell.id = cells[i].id;
    cell.status = CellStatus::passed;
    cell.seconds = static_cast<double>(i % 17);
    times.cells.push_back(std::move(cell));
  }
  return times;
}

TEST(Shards, every_cell_is_in_exactly_one) {
  const std::vector<Cell> cells = some_cells(101);
  for (const auto way : {Shard::Way::hash, Shard::Way::slice, Shard::Way::balanced}) {
    std::set<std::string> all;
    std::size_t count = 0;
    for (std::uint64_t number = 1; number <= 7; ++number) {
      const auto mine = ids_in(cells_of({way, number, 7}, cells, times_of(cells)));
      all.insert(mine.begin(), mine.end());
      count += mine.size();
    }
    EXPECT_EQ(all.size(), 101u);
    EXPECT_EQ(count, 101u);
  }
}

TEST(Shards, by_hash_more_cells_move_no_other) {
  for (std::uint64_t number = 1; number <= 4; ++number) {
    const auto few = ids_in(cells_of({Shard::Way::hash, number, 4}, some_cells(50)));
    const auto many = ids_in(cells_of({Shard::Way::hash, number, 4}, some_cells(500)));
    for (const std::string& id : few) EXPECT_TRUE(many.contains(id)) << id;
    EXPECT_GT(many.size(), 90u);
  }
}

TEST(Shards, balanced_ones_take_equally_long) {
  const std::vector<Cell> cells = some_cells(400);
  const SuiteResults times = times_of(cells);
  std::map<std::string, double> seconds;
  for (const CellResult& cell : times.cells) seconds[cell.id] = cell.seconds;
  std::vector<double> sums;
  for (std::uint64_t number = 1; number <= 4; ++number) {
    double sum = 0;
    for (const Cell& cell : cells_of({Shard::Way::balanced, number, 4}, cells, times)) {
      sum += seconds.contains(cell.id) ? seconds[cell.id] : 8;
    }
    sums.push_back(sum);
  }
  EXPECT_LT(*std::max_element(sums.begin(), sums.end()),
            *std::min_element(sums.begin(), sums.end()) + 20);
}

TEST(Shards, what_names_none_is_refused) {
  EXPECT_EQ(to_string(parse_shard("2/4")), "hash:2/4");
  EXPECT_EQ(to_string(parse_shard("slice:4/4")), "slice:4/4");
  for (const char* text : {"", "2", "0/4", "5/4", "hsah:1/2", "1/", "/2", "a/b", "-1/2", "1/0",
                           "1/99999999999999999999"}) {
    EXPECT_THROW(parse_shard(text), UsageError) << text;
  }
}

// --- merging ---

SuiteResults random_results(Random& random, std::size_t cells) {
  SuiteResults results;
  results.suite = "nightly";
  results.digest = "d";
  results.version = "1";
  results.started_at = "2027-01-01T00:00:00Z";
  results.cells_in_suite = cells;
  results.gate.unknown_passes = random.below(2) == 0;
  results.gate.not_run_passes = random.below(2) == 0;
  for (const Cell& cell : some_cells(cells)) {
    CellResult result;
    result.id = cell.id;
    result.status =
        static_cast<CellStatus>(random.below(random.below(2) == 0 ? 2 : cell_status_count));
    result.seconds = static_cast<double>(random.below(10));
    results.cells.push_back(std::move(result));
  }
  results.exit_code = exit_code_of(results);
  return results;
}

// What the machine of one shard would have written.
SuiteResults part_of(const SuiteResults& whole, const Shard& shard) {
  SuiteResults part = whole;
  part.shards = {to_string(shard)};
  const auto mine = ids_in(cells_of(shard, some_cells(whole.cells.size()), whole));
  std::erase_if(part.cells, [&](const CellResult& cell) { return !mine.contains(cell.id); });
  part.exit_code = exit_code_of(part);
  return part;
}

SuiteResults merge_all(std::vector<SuiteResults> parts) {
  require_mergeable(parts, std::vector<std::string>(parts.size(), "part"));
  return merged(std::move(parts));
}

TEST(Merge, of_all_shards_in_any_order_and_grouping_is_the_suite_of_one_machine) {
  Random random(7);
  for (int round = 0; round < 300; ++round) {
    const SuiteResults whole = random_results(random, 1 + random.below(30));
    const auto way = static_cast<Shard::Way>(random.below(3));
    const std::uint64_t shards = 1 + random.below(6);
    std::vector<SuiteResults> parts;
    for (std::uint64_t i = 1; i <= shards; ++i) parts.push_back(part_of(whole, {way, i, shards}));
    for (std::uint64_t i = random.below(3); i > 0; --i) {
      const SuiteResults again = random.pick(parts);
      parts.push_back(again);  // one file given twice
    }
    random.shuffle(parts);
    while (parts.size() > 1) {
      const std::size_t at = random.below(parts.size() - 1);
      parts[at] = merge_all({parts[at], parts[at + 1]});
      parts.erase(parts.begin() + static_cast<std::ptrdiff_t>(at) + 1);
    }
    EXPECT_TRUE(missing_shards(parts.front()).empty());
    EXPECT_EQ(merge_all(parts), whole) << "round " << round;
  }
}

TEST(Merge, names_the_shards_that_are_missing) {
  Random random(1);
  const SuiteResults whole = random_results(random, 20);
  const SuiteResults some = merge_all(
      {part_of(whole, {Shard::Way::hash, 4, 5}), part_of(whole, {Shard::Way::hash, 2, 5})});
  EXPECT_EQ(missing_shards(some), (std::vector<std::string>{"hash:1/5", "hash:3/5", "hash:5/5"}));
}

TEST(Merge, counts_the_cells_that_no_shard_ran) {
  Random random(1);
  const SuiteResults whole = random_results(random, 20);
  const SuiteResults first = part_of(whole, {Shard::Way::balanced, 1, 2});
  SuiteResults second = first;  // with other timings, it may get the same cells
  second.shards = {"balanced:2/2"};
  EXPECT_EQ(missing_cells(merge_all({first, second})), 20 - first.cells.size());
  EXPECT_EQ(missing_cells(merge_all({first, part_of(whole, {Shard::Way::balanced, 2, 2})})), 0U);
}

TEST(Merge, a_second_attempt_at_a_killed_shard_fills_its_gaps) {
  Random random(1);
  SuiteResults killed = random_results(random, 2);
  killed.gate = {};
  killed.interrupted = "interrupted by SIGTERM";
  killed.cells[0].status = CellStatus::passed;
  killed.cells[1].status = CellStatus::not_run;
  EXPECT_EQ(exit_code_of(killed), 130);
  SuiteResults second = killed;
  second.interrupted.clear();
  second.cells[1].status = CellStatus::passed;
  EXPECT_EQ(merge_all({killed, second}).exit_code, 0);
  EXPECT_EQ(merge_all({second, killed}).exit_code, 0);
}

TEST(Merge, accepts_other_builds_of_the_release_and_lists_them) {
  Random random(1);
  SuiteResults amd64 = random_results(random, 3);
  SuiteResults arm64 = amd64;
  amd64.builds = {"b"};
  arm64.builds = {"a"};
  EXPECT_EQ(merge_all({amd64, arm64, amd64}).builds, (std::vector<std::string>{"a", "b"}));
}

TEST(Merge, refuses_what_is_of_another_suite) {
  Random random(1);
  const SuiteResults one = random_results(random, 3);
  const auto refuses = [&](auto change) {
    SuiteResults other = one;
    change(other);
    EXPECT_THROW(merge_all({one, other}), UsageError);
  };
  refuses([](SuiteResults& other) { other.digest = "e"; });
  refuses([](SuiteResults& other) { other.version = "2"; });
  refuses([](SuiteResults& other) { other.suite = "pr"; });
  refuses([](SuiteResults& other) { other.selection = "-k kill"; });
}

TEST(Order, numbers_in_ids_count_as_numbers) {
  EXPECT_TRUE(cell_id_less("a/seed=2", "a/seed=10"));
  EXPECT_FALSE(cell_id_less("a/seed=10", "a/seed=2"));
  EXPECT_TRUE(cell_id_less("a/seed=2", "a/seed=2/run=1"));
  EXPECT_TRUE(cell_id_less("a01", "a1") != cell_id_less("a1", "a01"));
  EXPECT_FALSE(cell_id_less("a", "a"));
}

}  // namespace
}  // namespace faultrig
