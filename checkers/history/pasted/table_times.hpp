// Rewrites times as spreadsheets save them into the forms that checkers/history/foreign/times.hpp
// reads: decimal commas, thousands separators, and dates such as 31.12.2024 9:05:00, 12/31/2024
// 9:05:00 PM or 31-Dec-2024.
//
// One cell may be ambiguous, as 1,250 and 01/02/2024 are. All time cells of a table use one
// convention, so the others usually decide. Cost: linear.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace faultrig {

// A cell of a time column. `text` points into the table.
struct TimeCell {
  std::string* text;
  std::int64_t line;
};

// Rewrites the cells in place, and leaves unrecognized ones unchanged. `separator` is the table's.
// Throws HistoryError if the convention stays ambiguous and could change the order of the times.
void normalize_times(const std::vector<TimeCell>& cells, char separator, const std::string& source);

}  // namespace faultrig
