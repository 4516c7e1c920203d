// The bounds of a sum against their stupid twins: one that adds up every moment, one that tries
// every order.
#include "checkers/linearizability/object_parts.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <numeric>
#include <vector>

#include "tests/checkers/linearizability/random_history_support.hpp"

namespace faultrig {
namespace {

struct SmallSum {
  std::vector<PartAccess> accesses;
  std::vector<Span> spans;

  void add(Span span, std::int64_t amount) {
    accesses.emplace_back().added = amount;
    spans.push_back(span);
  }
  void read(Span span, std::int64_t seen) {
    accesses.emplace_back().seen = seen;
    spans.push_back(span);
  }
  bool is_refuted() const { return read_beyond_bounds(1, accesses, spans).has_value(); }
};

SmallSum small_sum(std::uint64_t seed) {
  testing::Dice dice(seed);
  std::vector<std::int64_t> moments(2 * (2 + dice.below(5)));
  std::iota(moments.begin(), moments.end(), 0);
  for (std::size_t i = moments.size(); i > 1; --i)
    std::swap(moments[i - 1], moments[dice.below(i)]);
  SmallSum sum;
  for (std::size_t i = 0; i < moments.size(); i += 2) {
    const auto [begin, end] = std::minmax(moments[i], moments[i + 1]);
    const std::int64_t number = static_cast<std::int64_t>(dice.below(7)) - 3;
    if (dice.below(3) == 0) {
      sum.read({begin, end}, number);
    } else {
      sum.add({begin, dice.below(6) == 0 ? Operation::never : end}, number);
    }
  }
  return sum;
}

bool fits_some_moment(const SmallSum& sum, std::size_t read) {
  bool is_low_enough = false, is_high_enough = false;
  for (std::int64_t at = sum.spans[read].invoked_at; at < sum.spans[read].completed_at; ++at) {
    std::int64_t most = 1, least = 1;
    for (std::size_t i = 0; i < sum.spans.size(); ++i) {
      const std::int64_t amount = sum.accesses[i].added;
      const bool must = sum.spans[i].completed_at <= at, may = sum.spans[i].invoked_at <= at;
      if (amount > 0 ? may : must) most += amount;
      if (amount > 0 ? must : may) least += amount;
    }
    is_low_enough = is_low_enough || sum.accesses[read].seen <= most;
    is_high_enough = is_high_enough || sum.accesses[read].seen >= least;
  }
  return is_low_enough && is_high_enough;
}

// An addition of unknown outcome that comes last is as good as one that never happens.
bool sum_has_order(const SmallSum& sum) {
  std::vector<std::size_t> order(sum.spans.size());
  std::iota(order.begin(), order.end(), 0);
  const auto holds = [&] {
    std::int64_t value = 1, now = 0;
    for (const std::size_t i : order) {
      now = std::max(now, sum.spans[i].invoked_at);
      if (now > sum.spans[i].completed_at || sum.accesses[i].seen.value_or(value) != value) {
        return false;
      }
      value += sum.accesses[i].added;
    }
    return true;
  };
  while (!holds()) {
    if (!std::next_permutation(order.begin(), order.end())) return false;
  }
  return true;
}

TEST(SumBounds, agree_with_every_moment_and_never_accuse_what_has_an_order) {
  std::size_t refuted = 0;
  for (std::uint64_t seed = 0; seed < 20'000; ++seed) {
    const SmallSum sum = small_sum(seed);
    bool fits = true;
    for (std::size_t i = 0; i < sum.spans.size(); ++i) {
      fits = fits && (!sum.accesses[i].seen || fits_some_moment(sum, i));
    }
    ASSERT_EQ(sum.is_refuted(), !fits) << "seed " << seed;
    ASSERT_FALSE(!fits && sum_has_order(sum)) << "seed " << seed;
    refuted += fits ? 0 : 1;
  }
  EXPECT_GT(refuted, 2'000U);
  EXPECT_LT(refuted, 18'000U);
}

// Each of the two may be in the read or not, but the later one not without the earlier.
TEST(SumBounds, a_read_has_one_moment) {
  SmallSum sum;
  sum.add({1, 2}, -3);
  sum.add({3, 4}, 3);
  sum.read({0, 5}, 4);
  EXPECT_TRUE(sum.is_refuted());
}

}  // namespace
}  // namespace faultrig
