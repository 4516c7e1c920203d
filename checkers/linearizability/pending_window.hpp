// How long a search waits for an operation of unknown outcome to take effect.
//
// Such an operation may take effect at any later time, and half of them never do. So the search of
// a long history has more and more of them with which to cover up wrong choices. It uses them up,
// and learns only thousands of operations later that one is missing. Yet nearly all that take
// effect do so soon. A first attempt therefore ignores those that began long ago, so that
// configurations no longer differ by them and a wrong choice shows at once. Any linearization that
// it finds is valid. Finding none proves nothing, and a search without the limit follows.
//
// This suits FIFO queues and counters. It does not suit stacks and unordered queues, whose searches
// postpone such an operation until it is needed.
#pragma once

#include <cstdint>
#include <functional>
#include <span>

#include "checkers/linearizability/search_result.hpp"

namespace faultrig {

struct PendingWindow {
  std::int64_t events = Operation::never;  // the window's length in events; `never` for no limit

  bool is_unlimited() const { return events == Operation::never; }
  // Returns whether the window of an operation invoked at `invoked_at` has closed by event `now`.
  bool is_over(std::int64_t invoked_at, std::int64_t now) const {
    return !is_unlimited() && invoked_at + events < now;
  }
};

// Runs `search` with a short window and part of the budget, and then with an unlimited window if
// that found no linearization. Skips the first attempt if few outcomes are unknown. The result
// counts the steps of both.
SearchResult search_short_window_first(
    std::span<const Interval> intervals, const SearchLimits& limits,
    const std::function<SearchResult(const SearchLimits&, PendingWindow)>& search);

}  // namespace faultrig
