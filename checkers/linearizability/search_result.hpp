// The input, the limits and the result of a search, as far as they do not depend on the model.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <stop_token>
#include <string_view>
#include <vector>

#include "checkers/history/operation.hpp"
#include "checkers/linearizability/any_model.hpp"
#include "checkers/linearizability/layout.hpp"

namespace faultrig {

// What a search may spend, and how it ends: the part that does not depend on the model.
//
// A search that spent its budget or was stopped has proved nothing (`steps_spent`, `memory_spent`,
// `stopped`); only `impossible` accuses. search.hpp is where the searching is done.

struct SearchLimits {
  std::uint64_t steps;
  std::size_t bytes;
  std::stop_token stop = {};

  // The same for somebody who has spent `used` steps of it, and may take `most` more.
  SearchLimits after(std::uint64_t used, std::uint64_t most = ~std::uint64_t{0}) const {
    return {std::min(most, steps - std::min(steps, used)), bytes, stop};
  }
};

enum class SearchEnd { linearizable, impossible, steps_spent, memory_spent, stopped };

constexpr bool is_decision(SearchEnd end) {
  return end == SearchEnd::linearizable || end == SearchEnd::impossible;
}

// What ended an undecided search: "the step budget was spent".
std::string_view words_for(SearchEnd end);

struct SearchResult {
  SearchEnd end = SearchEnd::impossible;
  std::uint64_t steps = 0;           // model steps tried
  std::size_t configurations = 0;    // entered
  std::size_t bytes = 0;             // at the peak
  std::vector<std::uint32_t> order;  // the longest linearization found: numbers of intervals
  // Completion of the earliest operation that no order gets past; never when there is an order.
  std::int64_t stuck_at = Operation::never;
};

// What a search works on: commands of a model with the interval in which each took effect.
//
// Left out before any search, because they cannot change a verdict: operations that failed (they
// never took effect), and unknown operations that change nothing (a read without an answer).

struct Interval {
  AnyModel::Command command;
  const Operation* operation;
  std::int64_t invoked_at;
  std::int64_t completed_at;  // Operation::never when unknown
  bool is_certain() const { return completed_at != Operation::never; }
};

// Throws ModelMismatch.
std::vector<Interval> intervals_of(AnyModel& model, std::span<const Operation* const> operations);

// Positions of the certain ones, and when each of those was under way.
std::vector<std::uint32_t> certain_numbers(std::span<const Interval> intervals);
std::vector<Span> certain_spans(std::span<const Interval> intervals);

// The hash of a configuration of a search: SplitMix64's finalizer over the running value.

inline std::uint64_t hash_of_words(const std::uint64_t* words, std::size_t count) {
  std::uint64_t hash = 0x9e3779b97f4a7c15ULL;
  for (std::size_t i = 0; i < count; ++i) {
    hash ^= words[i];
    hash = (hash ^ (hash >> 30)) * 0xbf58476d1ce4e5b9ULL;
    hash = (hash ^ (hash >> 27)) * 0x94d049bb133111ebULL;
    hash ^= hash >> 31;
  }
  return hash;
}

}  // namespace faultrig
