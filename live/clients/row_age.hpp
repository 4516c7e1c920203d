// Finds out how long to wait for an invariant that depends on the current time, such as
// `WHERE created < now() - interval '30 s'` or `WHERE due < now()`. Its query cannot return the
// run's last rows until they are old enough.
//
// The database gives the answer: it counts the rows of the same query with the current time moved
// ahead by various amounts. That cannot reach into a view or a function, so one that reads the
// clock gets a fixed wait.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "checkers/history/value.hpp"
#include "live/clients/sql_parameters.hpp"

namespace faultrig::live {

// Returns the query with each call such as now() moved ahead, and without comments and semicolons.
std::string with_time_ahead(const std::string& sql, SqlDialect dialect, std::chrono::seconds shift);

// Does no I/O. Times count from the end of the final reads.
class AgingRows {
 public:
  using Elapsed = std::chrono::nanoseconds;
  static constexpr std::chrono::seconds default_wait{75}, max_wait{600};

  AgingRows(std::string sql, SqlDialect dialect);

  // The query that counts the future rows, or an empty string if `sql` does not read the clock.
  const std::string& forecast_query() const { return forecast_query_; }
  // Takes its result from before the first request, so that existing rows are not waited for.
  void take_initial_forecast(const Value::List& rows);

  // After a forecast, the query for the rows that it counted, if they have to be told from those
  // that were there before. Otherwise it is empty. A row is known by its first field.
  const std::string& distant_rows_query() const { return distant_rows_query_; }
  void take_distant_rows(const Value::List& rows);

  // The query that counts the rows with the current time moved back, or an empty string if `sql`
  // computes no age. It finds rows that have only left a window such as the last minute.
  const std::string& past_query() const { return past_query_; }
  // These take its result from before the first request, and from when `sql` returns no rows.
  void take_initial_past(const Value::List& rows);
  void take_past(const Value::List& rows);
  std::int64_t expired_rows() const { return expired_rows_; }

  // Returns a query for the definitions of views, functions and generated columns, or an empty
  // string if they are known.
  std::string definitions_query() const;
  void take_definitions(const Value::List& rows);
  bool depends_on_time() const { return has_unknown_limit_ || !forecast_query_.empty(); }

  bool is_forecast_due(Elapsed now) const;
  // Takes a forecast from after the final reads, which is null if it failed.
  void take_forecast(const Value::List* rows, Elapsed now);
  bool is_waiting(Elapsed now) const;
  // Begins another wait, whose times count from 0 again.
  void restart();

  // Whether the wait was the default, since the time that the query needs is not known.
  bool has_unknown_limit() const { return has_unknown_limit_; }
  // The rows of the run that the query would return only after more than `max_wait`.
  std::int64_t distant_rows() const { return distant_rows_; }

 private:
  void ask_for_rows_at(std::chrono::seconds shift);

  std::string sql_;
  SqlDialect dialect_;
  std::string forecast_query_, past_query_, distant_rows_query_;
  std::set<Value> initial_ids_;
  bool has_definitions_ = false, has_unknown_limit_ = false;
  std::optional<Elapsed> last_forecast_;
  std::chrono::seconds longest_need_{};  // the most that any forecast has asked for
  Elapsed wait_until_{};
  std::optional<std::int64_t> min_near_rows_;
  bool has_upcoming_rows_ = false;
  std::int64_t initial_distant_rows_ = 0, distant_rows_ = 0, near_rows_ = 0;
  std::int64_t initial_past_rows_ = 0, expired_rows_ = 0;
};

}  // namespace faultrig::live
