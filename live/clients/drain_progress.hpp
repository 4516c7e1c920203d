// Tells a backlog that is draining from one that is stuck, by the successive results of a query.
//
// Counting rows is not enough. A backlog grows if jobs create other jobs, and a LIMIT may hide
// its size. Nor is any change enough, since periodic jobs come and go beside a stuck one.
//
// Cost: O(n log n) for a result of n rows.
#pragma once

#include <cstddef>
#include <limits>
#include <set>
#include <string>

#include "checkers/history/value.hpp"
#include "live/clients/sql_parameters.hpp"

namespace faultrig::live {

class DrainProgress {
 public:
  // Takes the next result, in which each row is a list of fields. Returns whether it is the first,
  // has fewer rows than any before, has as few but with other numbers, or lacks an awaited row.
  bool has_advanced(const Value::List& rows);

 private:
  std::size_t min_rows_ = std::numeric_limits<std::size_t>::max();
  std::multiset<Value> numbers_;  // of the last result that had `min_rows_`
  // The first fields of the oldest rows. Newer rows are awaited only once all of these have left.
  std::set<Value> awaited_;
};

// Finds out whether any work was done, by whether a query's first rows are still there.
class DepartedRows {
 public:
  void take(const Value::List& rows);
  // A first field that keeps changing or that stands alone may be an age or a count, and not an ID.
  bool has_any() const;

 private:
  std::set<Value> first_, previous_, last_;  // the first fields of those results
};

// Removes a final `LIMIT n` or `FETCH FIRST n ROWS ONLY`, behind which a backlog would keep its
// size. The query returns rows in the same cases as before.
std::string without_limit(const std::string& sql, SqlDialect dialect = SqlDialect::postgres);

// Whether the query would give these same rows for a backlog of any size, as SELECT DISTINCT status
// and SELECT 1 WHERE EXISTS (...) do.
bool hides_backlog(const std::string& sql, const Value::List& rows);

// SELECT DISTINCT tenant, GROUP BY tenant and a tenant for which a job EXISTS are the same rows
// while each tenant's backlog drains. Returns a query that counts the rows behind them, or an empty
// string if `sql` does not merge rows, or filters the groups.
std::string unmerged_count_query(const std::string& sql, SqlDialect dialect);

// Returns a query for the definitions of the views that `sql` names, in whatever order.
std::string view_definitions_query(const std::string& sql);
// Appends the result of that query, for the two functions below.
std::string with_view_definitions(std::string sql, const Value::List& definitions);

// A query that compares a total with count() or sum(), or a position with another, may return the
// same ID while that catches up. So may one with HAVING or a grouped subquery. Its progress then
// shows only in the columns that it names.
//
// Returns a query for the table, name and type of each column that could show it, or an empty
// string for any other query. The type is "any" if every change of a column counts.
std::string watched_columns_query(const std::string& sql);
// Takes the result of that query. Returns one for the sums, ranges of times or checksums of the
// columns that `sql` does name, or an empty string if there is none.
std::string column_sums_query(const std::string& sql, const Value::List& columns,
                              SqlDialect dialect = SqlDialect::postgres);

}  // namespace faultrig::live
