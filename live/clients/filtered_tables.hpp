// Finds the tables in which an invariant's query looks for offending rows. If they are all empty,
// the invariant holds without having checked anything.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "live/clients/sql_parameters.hpp"

namespace faultrig::live {

// Returns the dialect in which the names that this text quotes are single tokens.
SqlDialect dialect_by_quotes(std::string_view sql);

// Returns the distinct names that follow FROM, JOIN or a comma between them. This is not a parser,
// so some may not be tables.
std::vector<std::string> named_tables(std::string_view sql);
// Returns the same, but none for a query without a condition, since that demands an empty table.
std::vector<std::string> filtered_tables(std::string_view sql);

}  // namespace faultrig::live
