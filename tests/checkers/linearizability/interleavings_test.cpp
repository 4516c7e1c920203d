#include "checkers/linearizability/interleavings.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <numeric>

#include "checkers/linearizability/linearizability_checker.hpp"
#include "tests/checkers/linearizability/random_history_support.hpp"

namespace faultrig {
namespace {

using ThreadOrder = std::vector<std::vector<std::size_t>>;

bool fits_a_queue_in_some_order(const std::vector<Operation>& operations,
                                const ThreadOrder& before) {
  std::vector<std::size_t> order(operations.size());
  std::iota(order.begin(), order.end(), 0);
  do {
    std::deque<Value> queue;
    std::vector<bool> is_done(order.size());
    const bool fits = std::ranges::all_of(order, [&](std::size_t i) {
      if (!before[i].empty() && !is_done[before[i][0]]) return false;
      is_done[i] = true;
      if (operations[i].f == "enqueue") {
        queue.push_back(operations[i].input);
        return true;
      }
      const Value head = queue.empty() ? Value() : queue.front();
      if (!queue.empty()) queue.pop_front();
      return head == operations[i].output;
    });
    if (fits) return true;
  } while (std::next_permutation(order.begin(), order.end()));
  return false;
}

TEST(Interleavings, agree_with_trying_every_permutation) {
  constexpr std::size_t count = 5;
  int needs_thread_order = 0;
  for (std::uint64_t seed = 0; seed < 300; ++seed) {
    testing::Dice dice(seed);
    std::vector<Operation> operations(count);
    ThreadOrder before(count);
    for (std::size_t i = 0; i < count; ++i) {
      Operation& operation = operations[i];
      operation.process = operation.invoked_at = static_cast<std::int64_t>(i);
      operation.completed_at = static_cast<std::int64_t>(count + i);
      operation.outcome = Outcome::ok;
      operation.f = dice.chance(1, 2) ? "enqueue" : "dequeue";
      if (operation.f == "enqueue") operation.input = 1 + dice.below(2);
      if (operation.f == "dequeue" && dice.chance(1, 2)) operation.output = 1 + dice.below(2);
      if (i >= 2) before[i] = {i - 2};  // two threads
    }
    const bool expected = fits_a_queue_in_some_order(operations, before);
    const auto checker =
        make_interleavings_checker(make_linearizability_checker("fifo-queue"), before);
    ASSERT_EQ(checker->check(history_of(operations), {}).validity,
              expected ? Validity::valid : Validity::invalid)
        << "seed " << seed;
    needs_thread_order += !expected && fits_a_queue_in_some_order(operations, ThreadOrder(count));
  }
  EXPECT_GT(needs_thread_order, 10);
}

}  // namespace
}  // namespace faultrig
