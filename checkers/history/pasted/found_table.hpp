// Histories as tables: CSV with commas, semicolons, tabs or bars, and Markdown's tables. The first
// line names the columns, in any order and case:
//
//   process,type,f,value          one event a row: type is invoke, ok, fail or info
//   client,op,key,value,start,end one operation a row
//
// Cells are numbers, true, false, nil (also null, None and an empty cell), lists, else text; a cell
// with a separator or a line break in it stands in quotes. What could be read in two ways is
// refused. Cost: linear.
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

// The rows as maps; nothing where no line names columns of a history. Throws HistoryError.
std::optional<std::vector<FoundMap>> find_table(std::string_view text, const std::string& source);

// Whether the header of such a table comes before the first brace. Its cells may hold maps.
bool begins_with_table(std::string_view text);

// Whether the text is a table of events that does not name its columns.
bool is_table_without_names(std::string_view text);

}  // namespace faultrig
