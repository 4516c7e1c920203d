#include "live/clients/row_age.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/strings.hpp"
#include "live/clients/drain_progress.hpp"

namespace faultrig::live {
namespace {

using std::chrono::seconds;

// A forecast has a count for each of these shifts, and then for those of the distant future.
constexpr int near_shifts[] = {0, 5, 10, 20, 30, 45, 60, 90, 120, 180, 300, 450, 600};
// Each is twice the last, up to over a year, since a query may also ignore rows that are too old.
constexpr int distant_shifts = 16;
constexpr int past_shifts = 4;  // of those, how many also go back in time
constexpr seconds forecast_interval{1};

// A function's name ends with a parenthesis, since a column may have the same name.
constexpr std::string_view definitions_template =
    "SELECT table_name, view_definition FROM information_schema.views WHERE table_schema NOT IN "
    "({0}) UNION ALL SELECT concat(routine_name, '('), routine_definition "
    "FROM information_schema.routines "
    "WHERE routine_schema NOT IN ({0}) UNION ALL SELECT column_name, generation_expression "
    "FROM information_schema.columns WHERE generation_expression <> '' AND table_schema NOT IN "
    "({0})";
constexpr std::string_view system_schemas = "'pg_catalog', 'information_schema', 'mysql', 'sys'";

// Returns the number of tokens of the call for the current time at `at`, or 0 if there is none.
std::size_t clock_call_length(const std::vector<std::string_view>& tokens, std::size_t at) {
  constexpr std::string_view keywords[] = {"current_timestamp", "localtimestamp", "current_date",
                                           "utc_timestamp", "localtime"};
  constexpr std::string_view functions[] = {
      "now",     "clock_timestamp", "statement_timestamp", "transaction_timestamp",
      "sysdate", "curdate",         "unix_timestamp"};
  const std::string name = strings::lower_case(tokens[at]);
  const bool is_keyword = strings::is_among(name, keywords);
  if (!is_keyword && !strings::is_among(name, functions)) return 0;
  std::size_t end = at + 1;
  const auto skip = [&](std::string_view characters) {
    while (end < tokens.size() && tokens[end] == " ") ++end;
    const bool matches = end < tokens.size() && tokens[end].size() == 1 &&
                         strings::contains(characters, tokens[end]);
    if (matches) ++end;
    return matches;
  };
  if (skip("(")) {
    skip("0123456");  // a precision
    if (skip(")")) return end - at;
  }
  return is_keyword ? 1 : 0;
}

bool reads_clock(const std::vector<std::string_view>& tokens) {
  for (std::size_t at = 0; at < tokens.size(); ++at) {
    if (clock_call_length(tokens, at) > 0) return true;
  }
  return false;
}

// Whether the text has a way to get the time that `with_time_ahead` does not move.
bool reads_fixed_clock(const std::vector<std::string_view>& tokens) {
  constexpr std::string_view words[] = {"'now'",      "'today'",      "'yesterday'",
                                        "'tomorrow'", "current_time", "curtime",
                                        "utc_time",   "utc_date",     "timeofday"};
  return std::ranges::any_of(tokens, [&](std::string_view token) {
    return strings::is_among(strings::lower_case(token), words);
  });
}

// Whether a view, a function or a generated column that the query uses reads the clock, itself or
// through another. One whose definition is not shown may do so, as for PostgreSQL's functions with
// an SQL-standard body.
bool hides_clock(const std::string& sql, SqlDialect dialect, const Value::List& definitions) {
  std::multimap<std::string, std::string> unvisited;
  for (const Value& row : definitions) {
    const Value::List& fields = row.as_list();
    if (fields.size() != 2 || !fields[0].is_string()) continue;
    unvisited.emplace(strings::lower_case(fields[0].as_string()),
                      fields[1].is_string() ? fields[1].as_string() : "");
  }
  for (std::vector<std::string> texts = {sql}; !texts.empty();) {
    const std::string text = std::move(texts.back());
    texts.pop_back();
    std::vector<std::string_view> tokens = sql_tokens(text, dialect);
    if (reads_fixed_clock(tokens)) return true;
    std::erase(tokens, " ");
    for (std::size_t at = 0; at < tokens.size(); ++at) {
      std::string name = strings::lower_case(tokens[at]);
      if (at + 1 < tokens.size() && tokens[at + 1] == "(") name += '(';
      std::erase_if(name, [](char c) { return c == '"' || c == '`'; });
      while (auto definition = unvisited.extract(name)) {
        if (definition.mapped().empty() || reads_clock(sql_tokens(definition.mapped(), dialect)))
          return true;
        texts.push_back(std::move(definition.mapped()));
      }
    }
  }
  return false;
}

// The near shifts, and the first `distant` ones.
std::vector<seconds> shifts_up_to(int distant) {
  std::vector<seconds> shifts(std::begin(near_shifts), std::end(near_shifts));
  for (int i = 0; i < distant; ++i) shifts.push_back(2 * shifts.back());
  return shifts;
}

// Counts the query's rows at each of those, times `sign`.
std::string counts_query(const std::string& sql, SqlDialect dialect, int distant, int sign) {
  const std::vector<seconds> shifts = shifts_up_to(distant);
  std::vector<std::string> counts;
  counts.reserve(shifts.size());
  for (const seconds shift : shifts) {
    counts.push_back(
        fmt::format("(SELECT count(*) FROM ({}) AS ahead)",
                    without_limit(with_time_ahead(sql, dialect, sign * shift), dialect)));
  }
  return fmt::format("SELECT {}", fmt::join(counts, ", "));
}

std::string make_forecast_query(const std::string& sql, SqlDialect dialect) {
  return reads_clock(sql_tokens(sql, dialect)) ? counts_query(sql, dialect, distant_shifts, 1) : "";
}

// An age takes arithmetic other than adding to the current time. A row may well leave `WHERE
// lease_end > now()` as time passes, and a query for the age of the newest row asks whether events
// have stopped.
std::string make_past_query(const std::string& sql, SqlDialect dialect) {
  std::vector<std::string_view> tokens = sql_tokens(sql, dialect);
  std::erase(tokens, " ");
  const auto is_max = [](std::string_view token) { return strings::lower_case(token) == "max"; };
  const auto from = std::ranges::find_if(
      tokens, [](std::string_view token) { return strings::lower_case(token) == "from"; });
  if (!reads_clock(tokens) || std::any_of(from, tokens.end(), is_max)) return "";
  constexpr std::string_view arithmetic[] = {
      "+",        "-",        "age",     "date_sub", "date_subtract", "date_add", "adddate",
      "datediff", "timediff", "subdate", "subtime",  "timestampdiff", "addtime",  "timestampadd"};
  const auto token_at = [&](std::size_t at) { return at < tokens.size() ? tokens[at] : ""; };
  for (std::size_t at = 0; at < tokens.size(); ++at) {
    if (const std::size_t length = clock_call_length(tokens, at); length > 0) {
      at += token_at(at + length) == "+" ? length : length - 1;
      continue;
    }
    const std::string word = strings::lower_case(tokens[at]);
    const bool adds_to_clock = word.find("add") != std::string::npos && at + 2 < tokens.size() &&
                               clock_call_length(tokens, at + 2) > 0;
    const bool is_arithmetic = word.size() == 1 ? token_at(at + 1) != ">"  // else JSON's ->
                                                : token_at(at + 1) == "(";
    const bool has_no_column =
        word == "+" && at >= 2 && tokens[at - 2] == "(" && tokens[at - 1] == ")";
    if (strings::is_among(word, arithmetic) && is_arithmetic && !adds_to_clock && !has_no_column)
      return counts_query(sql, dialect, past_shifts, -1);
  }
  return "";
}

std::int64_t max_count(const Value::List& rows) {
  std::int64_t most = 0;
  for (const Value& row : rows) {
    for (const Value& count : row.as_list())
      most = std::max(most, count.is_integer() ? count.as_integer() : 0);
  }
  return most;
}

struct Forecast {
  seconds wait{};  // until the query has as many rows as it will have within the longest wait
  std::int64_t distant_rows = 0;
  std::int64_t near_rows = 0;
  seconds fullest{};  // the shift at which it has the most rows
};

std::optional<Forecast> read_forecast(const Value::List& rows) {
  if (rows.size() != 1) return {};
  const Value::List& counts = rows.front().as_list();
  if (counts.size() <= std::size(near_shifts) || !std::ranges::all_of(counts, &Value::is_integer)) {
    return {};
  }
  const auto most =
      std::ranges::max_element(counts.begin(), counts.begin() + std::size(near_shifts), {},
                               &Value::as_integer);  // the first such
  const std::vector<seconds> shifts = shifts_up_to(distant_shifts);
  const auto fullest = static_cast<std::size_t>(
      std::ranges::max_element(counts, {}, &Value::as_integer) - counts.begin());
  return Forecast{seconds(near_shifts[most - counts.begin()]), max_count(rows) - most->as_integer(),
                  most->as_integer(), shifts[std::min(fullest, shifts.size() - 1)]};
}

}  // namespace

std::string with_time_ahead(const std::string& sql, SqlDialect dialect, seconds shift) {
  const std::vector<std::string_view> tokens = sql_tokens(sql, dialect);
  std::string text;
  for (std::size_t at = 0; at < tokens.size();) {
    const std::size_t length = clock_call_length(tokens, at);
    if (length == 0) {
      text += tokens[at] == ";" ? " " : tokens[at];
      ++at;
      continue;
    }
    const std::string name = strings::lower_case(tokens[at]);
    std::string call;
    for (const std::size_t end = at + length; at < end; ++at) call += tokens[at];
    if (name == "unix_timestamp") {
      text += fmt::format("({} + {})", call, shift.count());
    } else if (name == "current_date" || name == "curdate") {
      text += fmt::format("CAST(now() + INTERVAL '{}' SECOND AS DATE)", shift.count());
    } else {
      text += fmt::format("({} + INTERVAL '{}' SECOND)", call, shift.count());
    }
  }
  return text;
}

AgingRows::AgingRows(std::string sql, SqlDialect dialect)
    : sql_(std::move(sql)),
      dialect_(dialect),
      forecast_query_(make_forecast_query(sql_, dialect)),
      past_query_(make_past_query(sql_, dialect)) {}

void AgingRows::take_initial_forecast(const Value::List& rows) {
  const Forecast forecast = read_forecast(rows).value_or(Forecast());
  initial_distant_rows_ = forecast.distant_rows;
  if (forecast.distant_rows > 0) ask_for_rows_at(forecast.fullest);
}

void AgingRows::ask_for_rows_at(seconds shift) {
  distant_rows_query_ = without_limit(with_time_ahead(sql_, dialect_, shift), dialect_);
}

void AgingRows::take_distant_rows(const Value::List& rows) {
  distant_rows_query_.clear();
  std::int64_t new_rows = 0;
  for (const Value& row : rows) {
    if (row.as_list().empty()) continue;
    if (!last_forecast_) initial_ids_.insert(row.as_list().front());
    if (!initial_ids_.contains(row.as_list().front())) ++new_rows;
  }
  distant_rows_ = std::max(distant_rows_, new_rows - near_rows_);
}

void AgingRows::restart() {
  last_forecast_.reset();
  min_near_rows_.reset();
  longest_need_ = {};
  wait_until_ = {};
}

void AgingRows::take_initial_past(const Value::List& rows) { initial_past_rows_ = max_count(rows); }

void AgingRows::take_past(const Value::List& rows) {
  expired_rows_ = std::max<std::int64_t>(0, max_count(rows) - initial_past_rows_);
}

std::string AgingRows::definitions_query() const {
  return has_definitions_ ? "" : fmt::format(definitions_template, system_schemas);
}

void AgingRows::take_definitions(const Value::List& rows) {
  has_definitions_ = true;
  has_unknown_limit_ = has_unknown_limit_ || hides_clock(sql_, dialect_, rows);
}

bool AgingRows::is_forecast_due(Elapsed now) const {
  return !forecast_query_.empty() &&
         (!last_forecast_ || now >= *last_forecast_ + forecast_interval);
}

void AgingRows::take_forecast(const Value::List* rows, Elapsed now) {
  const bool is_first = !std::exchange(last_forecast_, now);
  const std::optional<Forecast> forecast = rows != nullptr ? read_forecast(*rows) : std::nullopt;
  if (!forecast) {
    if (is_first) {  // as for a query of several statements
      has_unknown_limit_ = true;
      forecast_query_.clear();
    }
    return;
  }
  has_upcoming_rows_ = forecast->wait > seconds(0);
  distant_rows_ = std::max<std::int64_t>(0, forecast->distant_rows - initial_distant_rows_);
  // Initial rows that have left must not make up for rows of the run.
  near_rows_ = forecast->near_rows;
  if (distant_rows_ == 0 && forecast->distant_rows > 0 && initial_distant_rows_ > 0)
    ask_for_rows_at(forecast->fullest);
  // A row that is kept fresh, such as a heartbeat, asks for the same wait again and again.
  if (forecast->wait > longest_need_) {
    longest_need_ = forecast->wait;
    wait_until_ = std::min<Elapsed>(now + longest_need_, max_wait);
  }
  // But while rows leave, the work that takes them may have made the others young again.
  if (near_rows_ < min_near_rows_.value_or(near_rows_))
    wait_until_ = std::min<Elapsed>(now + longest_need_, max_wait);
  min_near_rows_ = std::min(near_rows_, min_near_rows_.value_or(near_rows_));
}

bool AgingRows::is_waiting(Elapsed now) const {
  const bool lacks_result =
      (!forecast_query_.empty() && !last_forecast_) || !distant_rows_query_.empty();
  return (has_upcoming_rows_ && now < wait_until_) ||
         ((lacks_result || has_unknown_limit_ || distant_rows_ > 0) && now < default_wait);
}

}  // namespace faultrig::live
