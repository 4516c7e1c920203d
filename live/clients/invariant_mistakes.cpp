#include "live/clients/invariant_mistakes.hpp"

#include <string_view>
#include <vector>

#include "checkers/strings.hpp"
#include "harness/plan/log_expression.hpp"

namespace faultrig::live {
namespace {

// Returns where the token first stands outside all parentheses, or npos.
std::size_t find_outer(std::string_view code, std::string_view wanted) {
  int depth = 0;
  std::size_t at = 0;
  for (const std::string_view token : sql_tokens(code, SqlDialect::postgres)) {
    if (depth == 0 && token == wanted) return at;
    depth += static_cast<int>(token == "(") - static_cast<int>(token == ")");
    at += token.size();
  }
  return code.npos;
}

// Leaves out a leading WITH clause.
std::string main_select(const std::string& code) {
  const std::size_t begin = find_outer(code, "select");
  return begin == code.npos ? code : code.substr(begin);
}

// Returns the main SELECT up to its FROM.
std::string select_list(const std::string& code) {
  const std::string select = main_select(code);
  return select.substr(0, find_outer(select, "from"));
}

// Replaces each subquery by a constant.
std::string without_subqueries(std::string_view code) {
  std::string text;
  int depth = 0;  // within a subquery
  for (std::size_t at = 0; at < code.size(); ++at) {
    if (depth > 0) {
      depth += static_cast<int>(code[at] == '(') - static_cast<int>(code[at] == ')');
      continue;
    }
    const std::size_t next = code[at] == '(' ? code.find_first_not_of(' ', at + 1) : code.npos;
    const std::string_view inner = next == code.npos ? "" : code.substr(next);
    depth = inner.starts_with("select ") || inner.starts_with("with ") ? 1 : 0;
    text += depth > 0 ? std::string_view(" 1 ") : code.substr(at, 1);
  }
  return text;
}

std::vector<std::string> split_columns(std::string_view list) {
  std::vector<std::string> columns(1);
  int depth = 0;
  for (const char c : list) {
    depth += static_cast<int>(c == '(') - static_cast<int>(c == ')');
    if (c == ',' && depth == 0) {
      columns.emplace_back();
    } else {
      columns.back() += c;
    }
  }
  return columns;
}

// Whether the column computes a condition, and the field is its result.
bool is_grade(const std::string& column, const Value& field) {
  static const LogExpression condition(R"([=<]|[^->]>|\b(is|like|between|in|exists)\b)");
  static const LogExpression two_labels(R"(\bcase\b.*\bthen\s+''\s+else\s+''\s+end\b)");
  if (field.is_string()) return two_labels.matches_line(outer_query(column));
  if (field.kind() == Value::Kind::boolean) return condition.matches_line(column);
  // MySQL has no Booleans, and a number may also come from a condition within a function or a CASE.
  return (field == Value(0) || field == Value(1)) && condition.matches_line(outer_query(column)) &&
         !strings::contains_any(column, {"case", "->"});
}

}  // namespace

std::string code_of(const std::string& sql, SqlDialect dialect) {
  std::string code;
  for (const std::string_view token : sql_tokens(sql, dialect))
    code += token.starts_with('\'') ? "''" : strings::lower_case(token);
  return code;
}

std::string outer_query(const std::string& code) {
  std::string text;
  int depth = 0;
  for (const char c : code) {
    if (c == ')') --depth;
    if (depth <= 0) text += c;
    if (c == '(') ++depth;
  }
  return text;
}

bool always_returns_row(const std::string& code) {
  static const LogExpression aggregate(R"(\b(count|sum|min|max|avg|bool_and|bool_or|every)\s*\()");
  static const LogExpression filter(R"(\b(group|having|except|intersect|offset)\b)");
  static const LogExpression many_rows(R"(\b(over|unnest|generate_series)\b)");
  static const LogExpression source(R"(\b(from|where)\b)");
  // A function may return a set, so it must not be the last step of a column.
  static const LogExpression call(R"((^\s*select|,)\s*[\w.]+\s*\(\))");
  static const LogExpression scalar_call(R"(\b(exists|coalesce|abs)\s*\()");
  const std::string outer = outer_query(main_select(code));
  if (find_outer(code, "select") == code.npos || filter.matches_line(outer)) return false;
  const std::string columns = without_subqueries(select_list(code));
  if (many_rows.matches_line(columns)) return false;
  if (aggregate.matches_line(columns)) return true;
  return !source.matches_line(outer) &&
         (!call.matches_line(outer) || scalar_call.matches_line(outer));
}

bool is_verdict_row(const std::string& code, const Value& row) {
  static const LogExpression filtered_column(
      R"(^\s*select\s+[a-z_][\w.]*\s+from\s[\s\S]*\bwhere\b)");
  if (row.as_list().size() != 1 || filtered_column.matches_line(outer_query(main_select(code))))
    return false;
  const Value& field = row.as_list().front();
  return field.is_nil() || field == Value(0) || field == Value(false) || field == Value(true);
}

bool grades_every_row(const std::string& code, const Value& row, bool is_eventual) {
  // A join on equal keys rarely selects the offending rows.
  static const LogExpression filter(
      R"(\b(where|having|except|intersect)\b|\bjoin\b.*([<>]|!=|\bnot\b))");
  const auto grades = [&](const std::string& column, const Value& field) {
    const bool counts = strings::contains(without_subqueries(column), "count(");
    return is_grade(column, field) &&
           !(counts ? strings::contains(code, "having") : filter.matches_line(code));
  };
  const std::vector<std::string> columns = split_columns(select_list(code));
  const Value::List& fields = row.as_list();
  if (fields.empty()) return false;
  if (is_eventual && (fields.back().is_string() || strings::contains(code, "join") ||
                      !strings::contains_any(columns.back(), {"=", "<", ">"}))) {
    return false;
  }
  const bool has_star = fields.size() != columns.size();
  if (is_eventual || has_star) return grades(columns.back(), fields.back());
  for (std::size_t i = 0; i < fields.size(); ++i) {
    if (grades(columns[i], fields[i])) return true;
  }
  return false;
}

bool changes_rows(const std::string& code) {
  static const LogExpression change(R"(\bas\s*\(\s*(insert|update|delete|merge)\s)");
  static const LogExpression returning(
      R"((^|[;)])\s*(insert|update|delete|merge|replace)\s.*\breturning\b)");
  return change.matches_line(code) || returning.matches_line(code);
}

}  // namespace faultrig::live
