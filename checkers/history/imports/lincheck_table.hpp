// Reads the table that Lincheck prints under "Invalid execution results", and its older form with
// "Init part:", "Parallel part:" and "Post part:".
//
//   |    Thread 1    |      Thread 2      |
//   | ----------------------------------- |
//   | offer(8): true | offer(2): true     |
//   |                | poll(): null [1,1] |
//
// Parts between rules follow each other, and so do the operations in a column. The brackets count
// the operations of each thread that had ended before. In the history all operations of a part
// overlap, and AnyHistory::predecessors holds the rest of the order. Cost: linear.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/any_history.hpp"

namespace faultrig {

// Returns one history for each Lincheck table in the text. Throws HistoryError.
std::vector<AnyHistory> read_lincheck_tables(std::string_view text, const std::string& source,
                                             const std::string& model);

}  // namespace faultrig
