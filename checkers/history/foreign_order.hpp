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
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "checkers/history/foreign_event.hpp"

namespace faultrig {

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

}  // namespace faultrig
