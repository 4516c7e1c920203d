#include "live/clients/drain_progress.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "checkers/strings.hpp"
#include "harness/plan/log_expression.hpp"
#include "live/clients/filtered_tables.hpp"
#include "live/clients/sql_parameters.hpp"

namespace faultrig::live {
namespace {

constexpr std::string_view between_names = " \t\r\n(),;.<>=!+-*/:\"`";

// Without its schema and quotes.
std::string bare_name(const std::string& table) {
  const std::vector<std::string_view> parts = strings::words(table, ".\"`");
  return parts.empty() ? "" : strings::lower_case(parts.back());
}

// Whether few rows may stand for a backlog, in a way that unmerged_count_query cannot undo.
bool summarizes_rows(const std::string& sql) {
  static const LogExpression summary(
      R"(\b(having|limit|fetch)\b|\(\s*select\b.*\b(group\s+by|bool_and|bool_or)\b|)"
      R"(\(\s*select\s+distinct\b)");
  return summary.matches_line(strings::replace_all(strings::lower_case(sql), "\n", " "));
}

std::vector<std::string> watched_tables(const std::string& sql) {
  return summarizes_rows(sql) ? named_tables(sql) : filtered_tables(sql);
}

using SqlTokens = std::span<const std::string_view>;

struct SelectSource {
  std::string text;  // the FROM and WHERE clauses; empty unless they alone decide on the rows
  bool merges_rows = false;
  std::vector<SqlTokens> required_subqueries;  // after EXISTS or IN, but not NOT
};

// Reads a SELECT up to the end of the tokens, or to the parenthesis that closes it.
SelectSource source_of_select(SqlTokens tokens) {
  constexpr std::string_view others[] = {"having", "union", "except", "intersect", "with"};
  constexpr std::string_view last_clauses[] = {"group", "order", "limit", "fetch", ";"};
  SelectSource select;
  std::vector<std::string> words(3);  // the latest tokens, without blanks
  std::optional<int> subquery_depth;
  bool has_ended = false;
  int depth = 0;
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    const std::string word = strings::lower_case(tokens[i]);
    depth += static_cast<int>(word == "(") - static_cast<int>(word == ")");
    if (depth < 0) break;
    if (depth < subquery_depth) subquery_depth.reset();
    if (depth == 0) {
      if (strings::is_among(word, others)) return {};
      select.merges_rows =
          select.merges_rows || word == "group" || (word == "distinct" && words[2] == "select");
      has_ended = has_ended || strings::is_among(word, last_clauses);
    } else if (word == "select" && !subquery_depth) {
      subquery_depth = depth;
      if (!select.text.empty() && words[0] != "not" && (words[1] == "exists" || words[1] == "in"))
        select.required_subqueries.push_back(tokens.subspan(i));
    }
    if (!has_ended && (!select.text.empty() || (depth == 0 && word == "from")))
      select.text += tokens[i];
    if (!strings::trim(word).empty()) words = {words[1], words[2], word};
  }
  return select;
}

// A stuck job's retries and times change without any progress.
bool is_retries_or_time(const std::string& name) {
  static const LogExpression not_progress(
      R"(attempt|retry|retrie[sd]|(^|_|num|max)tries|fail|^now$|^current_(date|time|timestamp)$|)"
      R"(localtime)");
  return not_progress.matches_line(name);
}

// A table's name or a status in quotes is no such column.
bool names_retries_or_time(const std::string& sql, const std::vector<std::string>& tables) {
  const auto is_such_name = [&](std::string_view token) {
    if (token.starts_with('\'')) return token == "'now'";
    const std::string name(strings::trim(token, "\"`"));
    return std::ranges::count(tables, name) == 0 && is_retries_or_time(name);
  };
  return std::ranges::any_of(sql_tokens(sql, SqlDialect::postgres), is_such_name);
}

// The names in the conditions that may measure a lag, such as `head - pos > 0` and `pos != head`.
// `text` is in lower case.
std::set<std::string> names_in_comparisons(const std::string& text) {
  constexpr std::string_view boundaries[] = {"select", "from",  "where", "on",    "having", "and",
                                             "or",     "group", "order", "limit", ";"};
  static const LogExpression order(R"((^|[^-<>@#])[<>]($|[^<>@]))");
  static const LogExpression inequality(R"((<>|!=|distinct from)\s*[a-z_"`(])");
  static const LogExpression status(R"(\b(status|state)["`]?\s*[<>!])");
  std::set<std::string> found, names;
  std::string condition;  // without its strings
  const std::string ended = text + "\n;";
  for (const std::string_view token : sql_tokens(ended, dialect_by_quotes(text))) {
    const bool is_operator = token == "from" && condition.ends_with("distinct ");
    if (strings::is_among(token, boundaries) && !is_operator) {
      const bool compares = order.matches_line(condition) || inequality.matches_line(condition);
      if (compares && !status.matches_line(condition) &&
          std::ranges::none_of(names, is_retries_or_time)) {
        found.merge(names);
      }
      names.clear();
      condition.clear();
      continue;
    }
    const bool is_string = token.starts_with('\'');
    const bool is_json_key = strings::trim(condition).ends_with("->>");
    if (!is_string || is_json_key) names.emplace(strings::trim(token, "\"`'"));
    condition += is_string ? "''" : token;
  }
  return found;
}

// What a query suggests about the columns that show its progress.
struct ProgressSigns {
  std::vector<std::string> tables;
  bool is_any_change = false;      // every column in `named` counts, and not only numeric ones
  std::set<std::string> times;     // the timestamps among these count
  std::set<std::string> named;     // empty unless the query has a total, a position or groups
  std::set<std::string> compared;  // these count whatever their type
};

ProgressSigns progress_signs_of(const std::string& sql) {
  static const LogExpression total(R"(\b(count|sum)\s*\()");
  static const LogExpression position(
      R"(([<>]=?|!=|distinct\s+from)\s*(coalesce\s*\(\s*)?\(\s*select\b|)"
      R"(\w\.\w+\s*(<|>|<=|>=|<>|!=)\s*[a-z_]\w*\.\w)");
  static const LogExpression two_columns(
      R"(\w\s*(<|>|<=|>=|<>|!=)\s*[a-z_]\w*\s*($|[;)]|\s(and|or|order|group|limit)\b))");
  const std::string text = strings::lower_case(sql);
  std::string unquoted = text;
  std::erase_if(unquoted, [](char c) { return c == '"' || c == '`'; });
  ProgressSigns signs;
  for (const std::string& table : watched_tables(sql)) signs.tables.push_back(bare_name(table));
  const bool may_mislead = names_retries_or_time(text, signs.tables);
  const bool has_position =
      position.matches_line(unquoted) || (!may_mislead && two_columns.matches_line(unquoted));
  signs.is_any_change = summarizes_rows(sql) && !may_mislead;
  // A timestamp that is only selected may be a heartbeat.
  if (has_position && !may_mislead) {
    const std::string rest = text.substr(std::min(find_keyword(text, "from"), text.size()));
    for (const std::string_view name : strings::words(rest, between_names))
      signs.times.emplace(name);
  }
  signs.compared = names_in_comparisons(text);
  if (signs.is_any_change || has_position || total.matches_line(text)) {
    for (const std::string_view name : strings::words(text, between_names))
      signs.named.emplace(name);
  }
  return signs;
}

// Returns a query with {0} for the column and {1} for its table, or null if it shows no progress.
const char* summary_of_column(const std::string& name, const std::string& type,
                              const ProgressSigns& signs, SqlDialect dialect) {
  constexpr std::string_view numbers[] = {
      "smallint", "mediumint", "int",   "integer", "bigint",          "numeric",
      "decimal",  "real",      "float", "double",  "double precision"};
  const bool is_compared = signs.compared.contains(name);
  if (!is_compared && !signs.named.contains(name)) return nullptr;
  if (strings::is_among(type, numbers)) return "(SELECT sum(t.{0}) FROM {1} AS t)";
  if (strings::contains(type, "time") && !signs.is_any_change) {
    if (!signs.times.contains(name)) return nullptr;
    return "(SELECT min(t.{0}) FROM {1} AS t), (SELECT max(t.{0}) FROM {1} AS t)";
  }
  if (!is_compared && !signs.is_any_change) return nullptr;
  return dialect == SqlDialect::mysql ? "(SELECT sum(crc32(t.{0})) FROM {1} AS t)"
                                      : "(SELECT sum(hashtext(t.{0}::text)) FROM {1} AS t)";
}

}  // namespace

bool DrainProgress::has_advanced(const Value::List& rows) {
  std::multiset<Value> numbers;
  std::set<Value> ids;
  for (const Value& row : rows) {
    if (!row.as_list().empty()) ids.insert(row.as_list().front());
    for (const Value& field : row.as_list()) {
      if (field.is_number()) numbers.insert(field);
    }
  }
  bool has_changed =
      std::erase_if(awaited_, [&](const Value& id) { return !ids.contains(id); }) > 0;
  if (awaited_.empty()) awaited_ = std::move(ids);
  if (rows.size() <= min_rows_) {
    has_changed = has_changed || rows.size() < min_rows_ || numbers != numbers_;
    min_rows_ = rows.size();
    numbers_ = std::move(numbers);
  }
  return has_changed;
}

void DepartedRows::take(const Value::List& rows) {
  previous_ = std::exchange(last_, {});
  for (const Value& row : rows) {
    if (!row.as_list().empty()) last_.insert(row.as_list().front());
  }
  if (first_.empty()) first_ = last_;
}

bool DepartedRows::has_any() const {
  return last_.size() > 1 && last_ == previous_ && !std::ranges::includes(last_, first_);
}

std::string without_limit(const std::string& sql, SqlDialect dialect) {
  static const LogExpression final_limit(
      R"(\s(?<clause>limit\s+(0\s*,\s*)?[1-9]\d*|)"
      R"(fetch\s+(first|next)\s+([1-9]\d*\s+)?rows?\s+only)[\s;]*$)");
  std::string text;  // with blanks in place of comments
  for (const std::string_view token : sql_tokens(sql, dialect)) text += token;
  const std::string lower = strings::lower_case(text);
  const std::string clause =
      final_limit.fields_in(lower).value_or(Value::map({})).string_or("clause", "");
  return clause.empty() ? sql : text.substr(0, lower.rfind(clause));
}

bool hides_backlog(const std::string& sql, const Value::List& rows) {
  static const LogExpression merges_rows(R"(\b(distinct|group\s+by|having|fetch)\b)");
  const std::string text = strings::lower_case(sql);
  // A limit that is not the query's last clause, as in a subquery. One of 1 picks a row instead.
  const LogExpression inner_limit(
      fmt::format(R"(\b(limit\s+(\d+\s*,\s*)?|fetch\s+\w+\s+){}\b)", rows.size()));
  if (rows.size() > 1 && inner_limit.matches_line(text)) return true;
  const bool selects_from_nothing = find_keyword(text, "where") < find_keyword(text, "from");
  // An ID or a count would have digits.
  const auto is_flag = [](const Value& field) {
    return field == Value(1) || field.to_string().find_first_of("0123456789") == std::string::npos;
  };
  const auto has_only_flags = [&](const Value& row) {
    return std::ranges::all_of(row.as_list(), is_flag);
  };
  return (selects_from_nothing || merges_rows.matches_line(text)) &&
         std::ranges::all_of(rows, has_only_flags) &&
         std::set(rows.begin(), rows.end()).size() == rows.size();
}

std::string unmerged_count_query(const std::string& sql, SqlDialect dialect) {
  const std::vector<std::string_view> tokens = sql_tokens(sql, dialect);
  const SelectSource select = source_of_select(tokens);
  if (select.text.empty()) return "";
  std::vector<std::string> counts;
  for (const SqlTokens subquery : select.required_subqueries) {
    const std::string source = source_of_select(subquery).text;
    if (!source.empty()) counts.push_back(fmt::format("(SELECT count(*) {})", source));
  }
  if (counts.empty()) return select.merges_rows ? "SELECT count(*) " + select.text : "";
  return fmt::format("SELECT CAST(sum({}) AS {}) {}", fmt::join(counts, " + "),
                     dialect == SqlDialect::mysql ? "SIGNED" : "bigint", select.text);
}

std::string view_definitions_query(const std::string& sql) {
  std::set<std::string> tables;
  for (const std::string& table : named_tables(sql)) tables.insert(bare_name(table));
  return fmt::format(
      "SELECT view_definition FROM information_schema.views WHERE lower(table_name) IN ('{}') AND "
      "table_schema NOT IN ('information_schema', 'pg_catalog', 'sys')",
      fmt::join(tables, "', '"));
}

std::string with_view_definitions(std::string sql, const Value::List& definitions) {
  for (const Value& row : definitions) {
    for (const Value& definition : row.as_list()) {
      if (definition.is_string()) sql += "\n; " + definition.as_string();
    }
  }
  return sql;
}

std::string watched_columns_query(const std::string& sql) {
  const ProgressSigns signs = progress_signs_of(sql);
  if (signs.named.empty() && signs.compared.empty()) return "";
  return fmt::format(
      "SELECT table_name, column_name, {} FROM information_schema.columns WHERE "
      "lower(table_name) IN ('{}')",
      signs.is_any_change ? "'any'" : "data_type", fmt::join(signs.tables, "', '"));
}

std::string column_sums_query(const std::string& sql, const Value::List& columns,
                              SqlDialect dialect) {
  const ProgressSigns signs = progress_signs_of(sql);
  std::vector<std::string> sums;
  for (const std::string& table : watched_tables(sql)) {
    bool is_counted = false;
    for (const Value& row : columns) {
      const Value::List& fields = row.as_list();
      if (fields.size() < 2 || !std::ranges::all_of(fields, &Value::is_string)) continue;
      const std::string& column = fields[1].as_string();
      if (strings::lower_case(fields[0].as_string()) != bare_name(table)) continue;
      const std::string type = fields.size() > 2 ? fields[2].as_string() : "int";
      if (type == "any" && !std::exchange(is_counted, true))
        sums.push_back(fmt::format("(SELECT count(*) FROM {})", table));
      const char* const form = summary_of_column(strings::lower_case(column), type, signs, dialect);
      if (form == nullptr) continue;
      const std::string quoted =
          fmt::format("{0}{1}{0}", dialect == SqlDialect::mysql ? '`' : '"', column);
      sums.push_back(
          fmt::format(fmt::runtime(form), strings::contains(sql, quoted) ? quoted : column, table));
    }
  }
  return sums.empty() ? "" : fmt::format("SELECT {}", fmt::join(sums, ", "));
}

}  // namespace faultrig::live
