#include "checkers/history/pasted/table_times.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "checkers/history/history.hpp"
#include "checkers/history/short_text.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/history/text_lines.hpp"
#include "checkers/strings.hpp"

namespace faultrig {
namespace {

// Takes one to `max_digits` digits off the text; -1 if there are none or more.
int take_small_number(std::string_view& text, std::size_t max_digits) {
  const std::size_t length = std::min(text.find_first_not_of("0123456789"), text.size());
  if (length == 0 || length > max_digits) return -1;
  int number = 0;
  for (const char digit : text.substr(0, length)) number = number * 10 + (digit - '0');
  text.remove_prefix(length);
  return number;
}

// "9:05:00,25 PM" as "21:05:00,25". Other text stays as it is.
std::string on_24_hour_clock(std::string_view text) {
  std::string_view rest = text;
  int hour = take_small_number(rest, 2);
  if (hour < 0 || !rest.starts_with(':')) return std::string(text);
  const bool is_pm = rest.ends_with("PM") || rest.ends_with("pm");
  if (is_pm || rest.ends_with("AM") || rest.ends_with("am")) {
    hour = hour % 12 + (is_pm ? 12 : 0);
    rest = without_blanks(rest.substr(0, rest.size() - 2));
  }
  return fmt::format("{:02}{}", hour, rest);
}

// "31 Dec 2024", "31-Dec-24" and "December 31, 2024" as "2024-12-31", with what follows them.
std::optional<std::string> without_month_name(std::string_view text) {
  const auto skip = [&](const char* marks) {
    text.remove_prefix(std::min(text.find_first_not_of(marks), text.size()));
  };
  int day = take_small_number(text, 2);
  skip(" -.");
  constexpr std::string_view months = "janfebmaraprmayjunjulaugsepoctnovdec";
  const std::size_t month = months.find(loosely_spelled(text.substr(0, 3)));
  if (text.size() < 3 || !is_ascii_letter(text[0]) || month == months.npos || month % 3 != 0) {
    return std::nullopt;
  }
  while (!text.empty() && is_ascii_letter(text[0])) text.remove_prefix(1);
  skip(" -.");
  if (day < 0) day = take_small_number(text, 2);
  skip(" ,");
  const int year = take_small_number(text, 4);
  if (day < 0 || year < 0 || text.starts_with(':')) return std::nullopt;
  return fmt::format("{}-{}-{}{}", year < 100 ? year + 2000 : year, month / 3 + 1, day, text);
}

struct LocalDate {
  int first = 0, second = 0, year = 0;
  char mark = 0;
  bool is_year_first = false;
  std::string clock;
};

std::optional<LocalDate> local_date_in(std::string_view text) {
  LocalDate date;
  const int leading = take_small_number(text, 4);
  if (leading < 0 || text.empty() || std::string_view("./-").find(text[0]) == text.npos) return {};
  date.mark = text[0];
  text.remove_prefix(1);
  const int middle = take_small_number(text, 2);
  if (middle < 0 || !text.starts_with(date.mark)) return {};
  text.remove_prefix(1);
  const int trailing = take_small_number(text, 4);
  if (text.starts_with(", ")) text.remove_prefix(1);
  if (trailing < 0 || (!text.empty() && text[0] != ' ' && text[0] != 'T')) return {};
  date.is_year_first = leading > 31;
  std::tie(date.year, date.first, date.second) = date.is_year_first
                                                     ? std::tuple(leading, middle, trailing)
                                                     : std::tuple(trailing, leading, middle);
  if (date.year < 100) date.year += 2000;
  if (!text.empty()) date.clock = " " + on_24_hour_clock(without_blanks(text.substr(1)));
  return date;
}

void normalize_dates(const std::vector<TimeCell>& cells, const std::string& source) {
  bool is_day_first = false, is_month_first = false;
  std::set<std::tuple<int, int, int>> days;
  const TimeCell* example = nullptr;
  for (const TimeCell& cell : cells) {
    if (auto numeric = without_month_name(*cell.text)) *cell.text = std::move(*numeric);
    const auto date = local_date_in(*cell.text);
    if (!date || date->is_year_first) continue;
    is_day_first = is_day_first || date->first > 12 || date->mark == '.';
    is_month_first = is_month_first || date->second > 12;
    if (days.emplace(date->year, date->first, date->second).second) example = &cell;
  }
  if (is_day_first == is_month_first && days.size() > 1) {
    throw HistoryError(source, example->line,
                       fmt::format("the day or the month may come first in `{}`; write dates as "
                                   "2024-05-01 10:00:00",
                                   *example->text));
  }
  for (const TimeCell& cell : cells) {
    auto date = local_date_in(*cell.text);
    if (!date) {
      *cell.text = on_24_hour_clock(*cell.text);
      continue;
    }
    if (is_day_first && !date->is_year_first) std::swap(date->first, date->second);
    *cell.text =
        fmt::format("{}-{:02}-{:02}{}", date->year, date->first, date->second, date->clock);
  }
}

// The digits and separators at the start of a number; empty for a date or a time of day.
std::string_view grouped_digits(std::string_view text) {
  if (text.empty() || !is_ascii_digit(text[0]) || text.find_first_of(":/") != text.npos) return {};
  const std::string_view digits = text.substr(0, text.find_first_not_of("0123456789.,' "));
  return text.substr(digits.size()).starts_with('-') ? std::string_view() : without_blanks(digits);
}

// Whether each `mark` could separate thousands, with `other` as the decimal separator.
bool may_group_thousands(std::string_view digits, char mark, char other) {
  const std::size_t first = digits.find(mark);
  if (first == digits.npos) return true;
  const std::size_t end = std::min(digits.find(other), digits.size());
  if (first > 3 || digits[0] == '0' || digits.rfind(mark) > end || (end - first) % 4 != 0) {
    return false;
  }
  for (std::size_t i = first; i < end; ++i) {
    if ((digits[i] == mark) != ((i - first) % 4 == 0)) return false;
  }
  return true;
}

void normalize_numbers(const std::vector<TimeCell>& cells, char separator,
                       const std::string& source) {
  bool may_be_point = true, may_be_comma = true;  // as the decimal separator
  bool are_all_marked = true;
  const TimeCell* with_comma = nullptr;
  for (const TimeCell& cell : cells) {
    const std::string_view digits = grouped_digits(*cell.text);
    if (digits.empty()) continue;
    const auto commas = std::ranges::count(digits, ','), points = std::ranges::count(digits, '.');
    may_be_point = may_be_point && points <= 1 && may_group_thousands(digits, ',', '.');
    may_be_comma = may_be_comma && commas <= 1 && may_group_thousands(digits, '.', ',');
    are_all_marked = are_all_marked && commas == 1;
    if (commas > 0 && with_comma == nullptr) with_comma = &cell;
  }
  if (!may_be_point && !may_be_comma) return;
  const bool is_open = may_be_point && may_be_comma;
  if (is_open && with_comma != nullptr && separator != ';' && !are_all_marked) {
    throw HistoryError(
        source, with_comma->line,
        fmt::format("the comma in the time `{}` may separate decimals or thousands; "
                    "save times without thousands separators, and with a decimal point",
                    *with_comma->text));
  }
  const char decimal = (is_open ? with_comma != nullptr : may_be_comma) ? ',' : '.';
  for (const TimeCell& cell : cells) {
    const std::string_view digits = grouped_digits(*cell.text);
    std::string plain;
    for (const char c : digits) {
      if (is_ascii_digit(c) || c == decimal) plain += c == decimal ? '.' : c;
    }
    cell.text->replace(0, digits.size(), plain);
  }
}

}  // namespace

void normalize_times(const std::vector<TimeCell>& cells, char separator,
                     const std::string& source) {
  normalize_dates(cells, source);
  normalize_numbers(cells, separator, source);
}

}  // namespace faultrig
