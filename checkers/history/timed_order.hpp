// Operations of which both times are known, as events in order.
//
// Two events at the same instant have no known order, so calls come before returns: the operations
// overlap. A client that has several operations under way has as many lanes, each of which does one
// thing at a time. Cost: n log n.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <vector>

#include "checkers/history/event.hpp"

namespace faultrig {

struct TimedOperation {
  Time call{};
  std::optional<Time> end;  // nothing: it never ended, and its lane is never free again
  std::size_t client = 0;
};

struct OrderInTime {
  struct End {
    std::size_t operation;
    bool is_return;
  };
  std::vector<End> ends;
  std::vector<int> lanes;  // of each operation
};

OrderInTime order_by_time(std::span<const TimedOperation> operations);

}  // namespace faultrig
