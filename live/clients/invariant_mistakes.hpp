// Recognizes queries that cannot serve as invariants, because they return rows that are correct.
// This is not a parser, so it misses some. `code` is always a result of `code_of`.
#pragma once

#include <string>

#include "checkers/history/value.hpp"
#include "live/clients/sql_parameters.hpp"

namespace faultrig::live {

// Returns the text in lower case, without its comments and with empty strings.
std::string code_of(const std::string& sql, SqlDialect dialect);
// Leaves out what stands in parentheses, such as subqueries.
std::string outer_query(const std::string& code);

// Such as SELECT count(*) FROM orders, which returns a row whatever the table holds.
bool always_returns_row(const std::string& code);
// The single 0, null or boolean of a query that computes its verdict itself.
bool is_verdict_row(const std::string& code, const Value& row);
// Such as SELECT count(*) = 1 FROM charges GROUP BY order_id, which returns the correct rows too.
// An eventual invariant may list a whole backlog with its details, so only a comparison in its last
// column counts.
bool grades_every_row(const std::string& code, const Value& row, bool is_eventual);
// Such as WITH gone AS (DELETE FROM orders RETURNING id) SELECT ..., or the DELETE alone. Both pass
// for queries.
bool changes_rows(const std::string& code);

}  // namespace faultrig::live
