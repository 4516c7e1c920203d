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
      R"(<=?[\s(]*{now}[\s)]*-\s*{interval})",
      R"(<=?\s*date_sub\(\s*{now}\s*,\s*{interval})",
      R"({now}[\s)]*-\s*{column}[\s)]*>=?\s*{interval})",
      R"(\bage\(\s*{now}\s*,\s*{column}\s*\)\s*>=?\s*{interval})",
      R"(timestampdiff\(\s*(?<unit>[a-z]+)\s*,\s*{column}\s*,\s*{now}\s*\)\s*>=?\s*{count})",
      R"((?<unit>epoch)\s+from[\s(]+{now}[\s)]*-\s*{column}[\s)]*>=?\s*{count})",
      R"({column}\s*\+\s*{interval}[\s)]*<=?\s*{now})",
      R"({now}\s*>=?[\s(]*{column}\s*\+\s*{interval})",
      R"({now}\s*-\s*{interval}[\s)]*>)",
  };
  constexpr std::string_view now =
      R"((?:timezone\('[^']*',\s*)?(?:now|sysdate|localtimestamp|[a-z]+_timestamp)(?:\(\d?\))?)"
      R"((?:\s+at time zone '[^']*'|::timestamp\w*)?)";
  constexpr std::string_view column = R"([\w."`]+(?:\([^()]*\))?)";  // or a function of columns
  constexpr std::string_view interval =
      R"((?:interval\s+)?'?(?<count>\d{1,6})'?\s*(?<unit>[a-z]+)'?(?:::interval)?)";
  std::vector<LogExpression> conditions;
  for (const std::string_view form : forms) {
    conditions.emplace_back(fmt::format(fmt::runtime(form), fmt::arg("now", now),
                                        fmt::arg("interval", interval), fmt::arg("column", column),
                                        fmt::arg("count", R"((?<count>\d{1,6}))")));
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

}  // namespace

std::chrono::milliseconds min_row_age(const std::string& sql) {
  static const std::vector<LogExpression> conditions = age_conditions();
  const std::string text = strings::lower_case(sql);
  std::int64_t age = 0;
  for (const LogExpression& condition : conditions) {
    if (const auto fields = condition.fields_in(text)) {
      age = std::max(
          age, fields->integer_or("count", 0) * milliseconds_in(fields->string_or("unit", "")));
    }
  }
  return std::chrono::milliseconds(age);
}

bool has_unknown_age_limit(const std::string& sql) {
  static const LogExpression clock(R"(\b(now\(|sysdate|localtimestamp|[a-z]+_timestamp\b))");
  static const LogExpression length(R"(interval|epoch|diff\(|unix_timestamp|\bage\()");
  const std::string text = strings::lower_case(sql);
  return clock.matches_line(text) && length.matches_line(text) && min_row_age(sql).count() == 0;
}

}  // namespace faultrig::live
