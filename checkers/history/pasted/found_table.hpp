// Histories as tables: CSV with commas, semicolons, tabs or bars, and Markdown's tables. The first
// line names the columns, in any order and case:
//
//   process,type,f,value          one event a row: type is invoke, ok, fail or info
//   client,op,key,value,start,end one operation a row
//
// A cell is a number, true, false, nil (also null, None or empty), a list, or otherwise a string. A
// cell that contains a separator or a line break must be quoted. Ambiguous input is rejected. Cost:
// linear.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/pasted/found_maps.hpp"

namespace faultrig {

inline constexpr std::string_view columns_wanted =
    "a table of events needs the columns process, type (invoke, ok, fail, info), f and value; a "
    "table of operations needs client, op, value, start and end";

// Returns the rows of the table as maps, or nullopt if no line is the header of a history. Throws
// HistoryError.
std::optional<std::vector<FoundMap>> find_table(std::string_view text, const std::string& source);

// Returns whether the header of a history table comes before the first brace. Its cells may hold
// maps.
bool begins_with_table(std::string_view text);

// Returns whether the text is a table of events without a header.
bool is_table_without_names(std::string_view text);

}  // namespace faultrig
