// How long a search waits for an operation of unknown outcome to take effect.
//
// Such an operation may take effect at any later time, and half of them never do. So a search of a
// long history has ever more of them to mend its mistakes with. It uses them up, and learns only
// thousands of operations later that one is missing. Yet nearly all that take effect do so soon. A
// first try therefore passes over those that began long ago: then configurations no longer differ
// by them, and a mistake shows at once. Every order that it finds is one; where it finds none,
// nothing is proved, and a search with endless patience follows.
//
// That suits queues and counters. It does not suit stacks and queues without order, whose searches
// put such an operation off until it is needed.
#pragma once

#include <cstdint>
#include <functional>
#include <span>

#include "checkers/linearizability/search_result.hpp"

namespace faultrig {

struct PendingWindow {
  std::int64_t events = Operation::never;

  bool is_endless() const { return events == Operation::never; }
  // Whether it is over for an operation that began at `invoked_at`, now that the search is at
  // `now`.
  bool is_over(std::int64_t invoked_at, std::int64_t now) const {
    return !is_endless() && invoked_at + events < now;
  }
};

// `search` with little patience on a part of the limits, unless few outcomes are unknown; then, if
// that found no order, with endless patience. The result counts the steps of both.
SearchResult search_impatiently_first(
    std::span<const Interval> intervals, const SearchLimits& limits,
    const std::function<SearchResult(const SearchLimits&, PendingWindow)>& search);

}  // namespace faultrig
