#include "live/clients/row_age.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/strings.hpp"
#include "harness/plan/log_expression.hpp"

namespace faultrig::live {
namespace {

std::vector<LogExpression> age_conditions() {
  // Each means "older than", in the dialect of PostgreSQL or MySQL.
  constexpr std::string_view forms[] = {
      R"(<=?[\s(]*{now}[\s)]*-\s*{interval}{end})",
      R"(<=?\s*date_sub\(\s*{now}\s*,\s*{interval}{end})",
      R"({now}[\s)]*-\s*{column}[\s)]*>=?\s*{interval}{end})",
      R"(\bage\(\s*{now}\s*,\s*{column}\s*\)\s*>=?\s*{interval}{end})",
      R"(timestampdiff\(\s*(?<unit>[a-z]+)\s*,\s*{column}\s*,\s*{now}\s*\)\s*>=?\s*{count}{end})",
      R"((?<unit>epoch)\s+from[\s(]+{now}[\s)]*-\s*{column}[\s)]*>=?\s*{count}{end})",
      R"({column}\s*\+\s*{interval}[\s)]*<=?\s*{now})",
      R"({now}\s*>=?[\s(]*{column}\s*\+\s*{interval}{end})",
      R"({now}\s*-\s*{interval}[\s)]*>)",
  };
  constexpr std::string_view now =
      R"((?:timezone\('[^']*',\s*)?(?:now|sysdate|localtimestamp|[a-z]+_timestamp)(?:\(\d?\))?)"
      R"((?:\s+at time zone '[^']*'|::timestamp\w*)?)";
  constexpr std::string_view column = R"([\w."`]+(?:\([^()]*\))?)";  // or a function of columns
  constexpr std::string_view interval =
      R"((?:(?<times>\d{1,3})\s*\*\s*)?(?:interval\s+'?|')(?<count>\d{1,6})'?\s*(?<unit>[a-z]+)\b)"
      R"('?(?:::interval)?(?:\s*\*\s*(?<factor>\d{1,3}))?)";
  constexpr std::string_view count = R"((?<count>\d{1,6})(?:\s*\*\s*(?<factor>\d{1,3}))?)";
  // A condition must not go on with more arithmetic.
  constexpr std::string_view end = R"([\s)]*(?:$|;|,|[a-z]))";
  std::vector<LogExpression> conditions;
  for (const std::string_view form : forms) {
    conditions.emplace_back(fmt::format(fmt::runtime(form), fmt::arg("now", now),
                                        fmt::arg("interval", interval), fmt::arg("column", column),
                                        fmt::arg("count", count), fmt::arg("end", end)));
  }
  return conditions;
}

std::int64_t milliseconds_in(std::string_view unit) {
  constexpr std::pair<std::string_view, std::int64_t> prefixes[] = {
      {"mic", 0},        {"mil", 1},        {"ms", 1},        {"mon", 2'592'000'000},
      {"s", 1'000},      {"m", 60'000},     {"h", 3'600'000}, {"epoch", 1'000},
      {"d", 86'400'000}, {"w", 604'800'000}};
  for (const auto& [prefix, length] : prefixes) {
    if (unit.starts_with(prefix)) return length;
  }
  return 0;
}

// Each has at most one limit.
std::vector<std::string> conditions_in(const std::string& sql) {
  std::vector<std::string> conditions(1);
  const std::string text = strings::lower_case(sql);
  for (const std::string_view word : strings::words(text, " \t\r\n")) {
    if (word == "and" || word == "or" || word == "where" || word == "having" || word == "when") {
      conditions.emplace_back();
    } else {
      conditions.back().append(word).push_back(' ');
    }
  }
  return conditions;
}

std::int64_t age_in_condition(const std::string& condition) {
  static const std::vector<LogExpression> forms = age_conditions();
  constexpr double max_age = 1e12;
  for (const LogExpression& form : forms) {
    if (const auto fields = form.fields_in(condition)) {
      const auto count =
          static_cast<double>(fields->integer_or("count", 0) * fields->integer_or("times", 1) *
                              fields->integer_or("factor", 1));
      const auto unit = static_cast<double>(milliseconds_in(fields->string_or("unit", "")));
      return static_cast<std::int64_t>(std::min(max_age, count * unit));
    }
  }
  return 0;
}

}  // namespace

std::chrono::milliseconds min_row_age(const std::string& sql) {
  std::int64_t age = 0;
  for (const std::string& condition : conditions_in(sql)) {
    age = std::max(age, age_in_condition(condition));
  }
  return std::chrono::milliseconds(age);
}

bool has_unknown_age_limit(const std::string& sql) {
  static const LogExpression clock(
      R"(\b(now\(|sysdate|localtimestamp|(current|clock|utc|unix)_timestamp\b))");
  return std::ranges::any_of(conditions_in(sql), [](const std::string& condition) {
    return clock.matches_line(condition) && age_in_condition(condition) == 0;
  });
}

}  // namespace faultrig::live
