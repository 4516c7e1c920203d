#include "live/clients/drain_progress.hpp"

#include <algorithm>
#include <utility>

#include "checkers/strings.hpp"
#include "harness/plan/log_expression.hpp"

namespace faultrig::live {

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

std::string without_limit(const std::string& sql) {
  static const LogExpression final_limit(R"(\slimit\s+[1-9]\d*[\s;]*$)");
  const std::string text = strings::lower_case(sql);
  return final_limit.matches_line(text) ? sql.substr(0, text.rfind("limit")) : sql;
}

bool hides_backlog(const std::string& sql, const Value::List& rows) {
  static const LogExpression merges_rows(R"(\b(distinct|group|having|fetch)\b)");
  const std::string text = strings::lower_case(sql);
  const bool selects_from_nothing = text.find("where") < text.find("from");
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

}  // namespace faultrig::live
