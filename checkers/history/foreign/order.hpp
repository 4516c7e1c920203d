// Orders the events of another tool's history. The first rule that applies decides:
//
// 1. If the events have an `index` that is unique in the file, it gives the order, regardless of
//    times. An index that counts within each process orders only that process.
// 2. If the times never decrease, the order of the lines counts.
// 3. In a file of maps, the times count if they increase within each process, since many tools
//    write both events when an operation ends. If the lines show overlapping operations, they may
//    be right too, and both orders must give the same verdict.
// 4. In a log, or if the clock of one process goes back, the lines count if no time is off by more
//    than a second; otherwise the order is unclear. Lines without any overlap may then impose too
//    much order, so a violation is uncertain.
//
// Times are never used between files. Cost: O(n log n) if it has to sort, otherwise linear.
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

// How the order of a file's events was determined.
struct FoundOrder {
  bool is_indexed = false;  // by an index that runs through the whole file
  bool time_goes_back = false;
  bool is_by_time = false;
  bool may_be_by_lines = false;     // the times were used, but the line order is plausible too
  bool are_lines_doubtful = false;  // the lines were used, but may impose too much order
};

// Sorts the events into the order in which they happened, and makes their times monotonic. `is_log`
// means that each line was written when its event happened. `another_process` allocates a new
// process with the same name. Throws HistoryError or HistoryUnclear.
FoundOrder settle_order(std::vector<ForeignEvent>& events, bool is_log, const std::string& source,
                        const std::function<ProcessId(ProcessId)>& another_process,
                        std::vector<std::string>& warnings);

// The start and end times of one operation.
struct TimedOperation {
  Time call{};
  std::optional<Time> end;  // nullopt if it never ended; its lane then stays occupied
  std::size_t client = 0;
};

// The calls and returns of a set of operations, sorted by time.
struct OrderInTime {
  // The call or the return of one operation.
  struct End {
    std::size_t operation;
    bool is_return;
  };
  std::vector<End> ends;
  std::vector<int> lanes;  // for each operation, the lane of its client that runs it
};

// Sorts the calls and returns by time. At the same instant calls come first, so that the operations
// overlap. A client's concurrent operations get separate lanes, each of which is sequential. Cost:
// O(n log n).
OrderInTime order_by_time(std::span<const TimedOperation> operations);

}  // namespace faultrig
