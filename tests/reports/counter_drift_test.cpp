#include "reports/story/counter_drift.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <random>
#include <vector>

#include "tests/reports/run_support.hpp"

namespace faultrig {
namespace {

// The reference: goes through every add for one read.
bool is_within_counter_bounds(const Operation& read, const std::vector<Operation>& operations) {
  std::int64_t low = 0, high = 0;
  for (const Operation& add : operations) {
    if (add.f != "add" || add.outcome == Outcome::fail || add.invoked_at > read.completed_at)
      continue;
    const std::int64_t amount = add.input.as_integer();
    const bool is_certain = add.outcome == Outcome::ok && add.completed_at < read.invoked_at;
    if (is_certain || amount < 0) low += amount;
    if (is_certain || amount > 0) high += amount;
  }
  return low <= read.output.as_integer() && read.output.as_integer() <= high;
}

// Overlapping adds and reads on two nodes. The last one is a read on n1 that no adds explain.
std::vector<Operation> random_counter_operations(unsigned seed) {
  constexpr std::array outcomes = {Outcome::ok, Outcome::ok, Outcome::fail, Outcome::info};
  std::mt19937 random(seed);
  std::vector<Operation> operations;
  for (int start = 0; start < 12; ++start) {
    const double end = start * 1.01 + 0.5 + static_cast<double>(random() % 3);
    const int number = static_cast<int>(random() % 7) - 3;
    const Outcome outcome = outcomes.at(random() % outcomes.size());
    const char* const node = random() % 3 == 0 ? "n2" : "n1";
    operations.push_back(
        random() % 2 == 0 ? make_operation(start, "add", number, number, outcome, start, end, node)
                          : make_operation(start, "read", {}, number, outcome, start, end, node));
  }
  operations.push_back(make_operation(20, "read", {}, 100, Outcome::ok, 20, 21, "n1"));
  number_events(operations);
  return operations;
}

TEST(CounterDriftProperty, agrees_with_checking_each_read_on_its_own) {
  int drifts = 0;
  for (unsigned seed = 0; seed < 500; ++seed) {
    SCOPED_TRACE(seed);
    const std::vector<Operation> operations = random_counter_operations(seed);
    std::vector<const Operation*> reads;
    for (const Operation& one : operations) {
      if (one.f == "read" && one.outcome == Outcome::ok && one.node == "n1") reads.push_back(&one);
    }
    const auto is_right = [&](const Operation* read) {
      return is_within_counter_bounds(*read, operations);
    };
    std::erase_if(reads, [&, all = reads](const Operation* slow) {
      return is_right(slow) && std::ranges::any_of(all, [&](const Operation* other) {
               return !is_right(other) && slow->invoked_at < other->invoked_at &&
                      other->invoked_at < slow->completed_at;
             });
    });
    const auto right = std::find_if(reads.rbegin(), reads.rend(), is_right);
    const std::optional<CounterDrift> drift = find_counter_drift(operations, operations.back());
    ASSERT_EQ(drift.has_value(), right != reads.rend());
    if (!drift) continue;
    ++drifts;
    EXPECT_EQ(drift->last_right, *right);
    EXPECT_EQ(drift->first_wrong, *right.base());
  }
  EXPECT_GT(drifts, 100);
}

TEST(CounterDrift, of_stale_reads_is_where_the_count_falls) {
  const auto with_delta = [](int delta) {
    std::vector<Operation> operations = {
        make_operation(0, "add", delta, delta, Outcome::ok, 0, 1, "n2")};
    for (const int count : {0, 3, 1, 2}) {
      const auto start = static_cast<int>(2 * operations.size());
      operations.push_back(
          make_operation(1, "read", {}, count, Outcome::ok, start, start + 1, "n1"));
    }
    number_events(operations);
    return operations;
  };
  const std::vector<Operation> growing = with_delta(5), shrinking = with_delta(-5);
  const std::optional<CounterDrift> fall = find_counter_fall(growing, growing.back());
  ASSERT_TRUE(fall);
  EXPECT_EQ(fall->last_right->output, Value(3));
  EXPECT_EQ(fall->first_wrong->output, Value(1));
  EXPECT_FALSE(find_counter_fall(shrinking, shrinking.back()));
}

}  // namespace
}  // namespace faultrig
