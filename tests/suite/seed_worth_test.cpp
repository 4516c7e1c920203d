#include "campaign/suite/simulation.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <numeric>

namespace faultrig {
namespace {

// Seeds of two combinations in turn: runs of the even cells all show the same, and each odd one
// something new.
struct TwoCombinations : testing::Test {
  static constexpr std::size_t count = 60;
  TwoCombinations() : cells(count), numbers(count) {
    std::iota(numbers.begin(), numbers.end(), std::size_t{0});
    for (const std::size_t i : numbers) cells[i].cell.target = i % 2 == 0 ? "dull" : "lively";
  }
  static std::vector<std::size_t> run_some(const SimulatedCellQueue& from, std::size_t most) {
    std::vector<std::size_t> taken;
    while (taken.size() < most) {
      const std::optional<std::size_t> cell = from.take();
      if (!cell) break;
      taken.push_back(*cell);
      const auto feature = static_cast<std::uint32_t>(*cell % 2 == 0 ? 0 : *cell);
      if (from.worth() != nullptr) from.worth()->note(*cell, {feature});
    }
    return taken;
  }
  std::vector<PlannedCell> cells;
  std::vector<std::size_t> numbers;
};

TEST_F(TwoCombinations, seeds_that_show_nothing_new_wait_for_the_others) {
  cells[40].cell.comes_first = true;
  const SeedPriorities worth(cells);
  const SimulatedCellQueue simulated(numbers, &worth);
  std::vector<std::size_t> taken = run_some(simulated, 37);
  EXPECT_EQ(std::ranges::count_if(taken, [](std::size_t cell) { return cell % 2 == 1; }), 30);
  EXPECT_EQ(std::ranges::count(taken, 40u), 1);
  for (const std::size_t cell : run_some(simulated, count)) taken.push_back(cell);
  std::ranges::sort(taken);
  EXPECT_EQ(taken, numbers) << "with time enough each is run once";
  EXPECT_FALSE(simulated.next());
}

TEST_F(TwoCombinations, those_that_wait_are_among_what_is_left) {
  const SeedPriorities worth(cells);
  const SimulatedCellQueue simulated(numbers, &worth);
  std::vector<std::size_t> taken = run_some(simulated, 25);
  for (const std::size_t cell : simulated.take_all()) taken.push_back(cell);
  std::ranges::sort(taken);
  EXPECT_EQ(taken, numbers);
  EXPECT_FALSE(simulated.take());
}

TEST_F(TwoCombinations, without_a_budget_they_keep_their_order) {
  EXPECT_EQ(run_some(SimulatedCellQueue(numbers, nullptr), count), numbers);
}

}  // namespace
}  // namespace faultrig
