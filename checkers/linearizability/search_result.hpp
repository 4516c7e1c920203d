// The input, the limits and the result that all linearizability searches share.
//
// In this folder, an operation is "certain" if it completed with ok, and "unknown" if it may or may
// not have taken effect. To "place" an operation is to append it to the linearization being built,
// and a "configuration" is a state of the search. Times are indices of events in the history.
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

// The steps and memory that a search may use, and a token that cancels it.
struct SearchLimits {
  std::uint64_t steps;
  std::size_t bytes;
  std::stop_token stop = {};

  // Returns the limits that remain after `used` steps, capped at `most` steps.
  SearchLimits after(std::uint64_t used, std::uint64_t most = ~std::uint64_t{0}) const {
    return {std::min(most, steps - std::min(steps, used)), bytes, stop};
  }
};

// How a search ended. `impossible` means not linearizable, and the last three prove nothing.
enum class SearchEnd { linearizable, impossible, steps_spent, memory_spent, stopped };

// Returns whether the search proved the history linearizable or not, and did not give up.
constexpr bool is_decision(SearchEnd end) {
  return end == SearchEnd::linearizable || end == SearchEnd::impossible;
}

// Returns why an undecided search ended, such as "the step budget ran out".
std::string_view words_for(SearchEnd end);

struct SearchResult {
  SearchEnd end = SearchEnd::impossible;
  std::uint64_t steps = 0;           // model steps tried
  std::size_t configurations = 0;    // the number visited
  std::size_t bytes = 0;             // at the peak
  std::vector<std::uint32_t> order;  // the longest linearization found, as indices of intervals
  // The earliest completion that no order tried gets past; `never` if the history is linearizable.
  std::int64_t stuck_at = Operation::never;
};

// An operation as a search sees it: a model's command, and the time in which it can take effect.
struct Interval {
  AnyModel::Command command;
  const Operation* operation;
  std::int64_t invoked_at;
  std::int64_t completed_at;  // Operation::never when unknown
  // Returns whether the operation completed with ok, and so is not indeterminate.
  bool is_certain() const { return completed_at != Operation::never; }
};

// Compiles operations to intervals. Leaves out those that cannot affect the verdict: failed
// operations, and pure ones with an unknown outcome. Throws ModelMismatch.
std::vector<Interval> intervals_of(AnyModel& model, std::span<const Operation* const> operations);

// Returns the indices of the certain intervals.
std::vector<std::uint32_t> certain_numbers(std::span<const Interval> intervals);
// Returns the invocation and completion times of the certain intervals.
std::vector<Span> certain_spans(std::span<const Interval> intervals);

// Hashes a configuration by applying SplitMix64's finalizer after each word.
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
