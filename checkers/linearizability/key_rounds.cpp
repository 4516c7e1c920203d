#include "checkers/linearizability/key_rounds.hpp"

#include <algorithm>
#include <numeric>
#include <vector>

#include "checkers/parallel.hpp"

namespace faultrig {
namespace {

// Steps a key gets in the first round, and how much more in each that follows. A round begins anew,
// so all that came before costs little in comparison.
constexpr std::uint64_t first_share = 20'000;
constexpr std::uint64_t more_each_round = 8;

// What each of the pending keys may spend: with one left, there is nobody to wait for.
std::uint64_t share_of(const CheckBudget& budget, std::uint64_t spent, std::size_t pending,
                       std::uint64_t rounded_share) {
  const std::uint64_t all = (budget.steps - std::min(budget.steps, spent)) / pending;
  return pending == 1 || rounded_share > all / 4 ? all : rounded_share;
}

bool lacked_memory(const ObjectResult& result) {
  return !result.is_decided && result.search.end == SearchEnd::memory_spent;
}

void judge_round(std::span<const std::size_t> keys, std::span<ObjectResult> results,
                 const SearchLimits& limits, unsigned threads, const KeyCheckFunction& judge) {
  const std::size_t at_a_time = std::clamp<std::size_t>(threads, 1, keys.size());
  const SearchLimits shared{limits.steps, limits.bytes / at_a_time, limits.stop};
  const auto attempt = [&](std::size_t key, const SearchLimits& granted) {
    if (limits.stop.stop_requested()) {
      results[key].search.end = SearchEnd::stopped;
    } else {
      judge(key, granted);
    }
  };
  std::vector<std::uint64_t> steps_before(keys.size());
  parallel_for(keys.size(), threads, [&](std::size_t i) {
    steps_before[i] = results[keys[i]].steps;
    attempt(keys[i], shared);
  });
  for (std::size_t i = 0; i < keys.size() && at_a_time > 1; ++i) {
    if (!lacked_memory(results[keys[i]])) continue;
    results[keys[i]].steps = steps_before[i];
    attempt(keys[i], limits);
  }
}

}  // namespace

std::uint64_t steps_of(std::span<const ObjectResult> results) {
  std::uint64_t total = 0;
  for (const ObjectResult& result : results) total += result.steps;
  return total;
}

bool is_contradiction(const ObjectResult& result) {
  return result.is_decided && result.mismatch.empty() && result.search.end == SearchEnd::impossible;
}

void judge_in_rounds(std::span<ObjectResult> results, const CheckBudget& budget,
                     const std::stop_token& stop, const KeyCheckFunction& judge) {
  std::vector<std::size_t> pending(results.size());
  std::iota(pending.begin(), pending.end(), std::size_t{0});
  std::uint64_t last_steps = 0;
  for (std::uint64_t share = first_share; !pending.empty(); share *= more_each_round) {
    const std::uint64_t steps = share_of(budget, steps_of(results), pending.size(), share);
    if (share > first_share && steps <= last_steps) return;
    last_steps = steps;
    judge_round(pending, results, {steps, budget.bytes, stop}, budget.threads, judge);
    // More steps do not help a key that lacked memory.
    std::erase_if(pending, [&](std::size_t key) {
      return results[key].is_decided || lacked_memory(results[key]);
    });
    if (std::ranges::any_of(results, is_contradiction) || stop.stop_requested()) return;
  }
}

}  // namespace faultrig
