// Orders the events of another tool's history, by their positions or by their times.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "checkers/history/event.hpp"
#include "checkers/history/foreign/event.hpp"

namespace faultrig {

// In which order the events of another program's file happened.
//
// 1. An `index` that grows through the file, or would if the lines were sorted by it: the indices,
//    whatever the times are. One may also count for each process, and then says nothing of others.
// 2. Else the lines, while times do not go back.
// 3. Where they do, in a file of maps: many programs write both events of an operation when it has
//    ended. If the times of each process grow, they count. Where the lines show operations that
//    overlap they may be right as well, and both orders must lead to one verdict.
// 4. In a log, and where the clock of one process goes back: the lines, if no time is off by more
//    than a second. Else the order is unclear. Lines without any overlap may then order too much,
//    so they convict nobody.
//
// Times are never used between files. Cost: n log n where something is sorted, else linear.

struct FoundOrder {
  bool is_indexed = false;  // by indices of the whole file
  bool time_goes_back = false;
  bool is_by_time = false;
  bool may_be_by_lines = false;  // though times were followed
  bool are_lines_doubtful = false;
};

// Sorts the events and leaves times that never go back. `is_log`: each line was written when its
// event happened. `another_process` makes one of the same name. Throws HistoryError,
// HistoryUnclear.
FoundOrder settle_order(std::vector<ForeignEvent>& events, bool is_log, const std::string& source,
                        const std::function<ProcessId(ProcessId)>& another_process,
                        std::vector<std::string>& warnings);

// Operations of which both times are known, as events in order.
//
// Two events at the same instant have no known order, so calls come before returns: the operations
// overlap. A client that has several operations under way has as many lanes, each of which does one
// thing at a time. Cost: n log n.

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
