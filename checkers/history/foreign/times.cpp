#include "checkers/history/foreign/times.hpp"

#include <fmt/format.h>

#include <array>
#include <charconv>
#include <cmath>
#include <limits>
#include <string>

#include "checkers/history/shown_text.hpp"
#include "checkers/history/text_lines.hpp"
#include "checkers/history/whole.hpp"

namespace faultrig {
namespace {

constexpr std::int64_t longest = std::numeric_limits<std::int64_t>::max();

std::int64_t nanoseconds_in(TimeUnit unit) {
  switch (unit) {
    case TimeUnit::unsaid:
    case TimeUnit::nanoseconds:
      return 1;
    case TimeUnit::microseconds:
      return 1'000;
    case TimeUnit::milliseconds:
      return 1'000'000;
    case TimeUnit::seconds:
      return 1'000'000'000;
    case TimeUnit::minutes:
      return 60'000'000'000;
  }
  return 1;
}

std::optional<Time> scaled(std::int64_t number, std::int64_t factor) {
  if (number > longest / factor || number < -(longest / factor)) return std::nullopt;
  return Time(number * factor);
}

// Seconds since 1970 have ten digits; a number with a point that is longer counts smaller things.
TimeUnit unit_of_real(double number) {
  const double size = std::abs(number);
  return size < 9e9    ? TimeUnit::seconds
         : size < 9e12 ? TimeUnit::milliseconds
         : size < 9e15 ? TimeUnit::microseconds
                       : TimeUnit::nanoseconds;
}

std::optional<ToldTime> time_of_real(double number, TimeUnit unit) {
  ToldTime told;
  if (unit == TimeUnit::unsaid) unit = told.guessed = unit_of_real(number);
  const std::int64_t factor = nanoseconds_in(unit);
  if (!(std::abs(number) * static_cast<double>(factor) < 9.2e18)) return std::nullopt;
  // Apart, since their product has more digits than a double.
  double whole = 0;
  const double fraction = std::modf(number, &whole);
  told.time = Time(static_cast<std::int64_t>(whole) * factor +
                   std::llround(fraction * static_cast<double>(factor)));
  return told;
}

std::optional<TimeUnit> unit_named(std::string_view text) {
  struct Name {
    std::string_view text;
    TimeUnit unit;
  };
  constexpr std::array<Name, 11> names = {{{"ns", TimeUnit::nanoseconds},
                                           {"us", TimeUnit::microseconds},
                                           {"µs", TimeUnit::microseconds},
                                           {"μs", TimeUnit::microseconds},
                                           {"ms", TimeUnit::milliseconds},
                                           {"s", TimeUnit::seconds},
                                           {"sec", TimeUnit::seconds},
                                           {"secs", TimeUnit::seconds},
                                           {"seconds", TimeUnit::seconds},
                                           {"min", TimeUnit::minutes},
                                           {"m", TimeUnit::minutes}}};
  for (const Name& name : names) {
    if (name.text == text) return name.unit;
  }
  return std::nullopt;
}

// Digits of which all count, and no sign.
std::optional<std::int64_t> digits(std::string_view text) {
  if (text.empty() || text[0] < '0' || text[0] > '9') return std::nullopt;
  return whole<std::int64_t>(text);
}

// "+02:00", "-0530", "Z", "UTC" or nothing.
std::optional<Time> offset_in(std::string_view zone) {
  if (zone.starts_with(' ')) zone.remove_prefix(1);
  if (zone.empty() || zone == "Z" || zone == "z" || zone == "UTC" || zone == "GMT") return Time{};
  const bool is_west = zone[0] == '-';
  if (!is_west && zone[0] != '+') return std::nullopt;
  zone.remove_prefix(1);
  const std::size_t minutes_at = zone.size() > 2 && zone[2] == ':' ? 3 : 2;
  const auto hours = digits(zone.substr(0, 2));
  const auto minutes =
      zone.size() > minutes_at ? digits(zone.substr(minutes_at)) : std::optional<std::int64_t>(0);
  if (!hours || !minutes || *hours > 18 || *minutes > 59) return std::nullopt;
  const Time offset = std::chrono::hours(*hours) + std::chrono::minutes(*minutes);
  return is_west ? -offset : offset;
}

// ".25", or nothing.
std::optional<Time> take_fraction(std::string_view& text) {
  if (text.empty() || (text[0] != '.' && text[0] != ',')) return Time{};
  text.remove_prefix(1);
  const std::size_t length = std::min(text.find_first_not_of("0123456789"), text.size());
  if (length == 0) return std::nullopt;
  std::string nine(text.substr(0, std::min<std::size_t>(length, 9)));
  nine.resize(9, '0');
  text.remove_prefix(length);
  const auto number = digits(nine);
  return number ? std::optional(Time(*number)) : std::nullopt;
}

// "10:00:00.25", and what is behind it stays.
std::optional<Time> take_clock(std::string_view& text) {
  if (text.size() < 5 || text[2] != ':') return std::nullopt;
  const bool has_seconds = text.size() >= 8 && text[5] == ':';
  const auto hour = digits(text.substr(0, 2)), minute = digits(text.substr(3, 2));
  const auto second = has_seconds ? digits(text.substr(6, 2)) : std::optional<std::int64_t>(0);
  if (!hour || !minute || !second || *hour > 24 || *minute > 59 || *second > 60) {
    return std::nullopt;
  }
  text.remove_prefix(has_seconds ? 8 : 5);
  const auto fraction = take_fraction(text);
  if (!fraction) return std::nullopt;
  return std::chrono::hours(*hour) + std::chrono::minutes(*minute) + std::chrono::seconds(*second) +
         *fraction;
}

std::optional<ToldTime> time_in_text(std::string_view text, TimeUnit unit) {
  if (const auto date = time_of_date(text)) return ToldTime{*date};
  const std::size_t length = std::min(text.find_first_not_of("+-.0123456789eE"), text.size());
  const std::string_view number = text.substr(0, length);
  std::string_view rest = text.substr(length);
  if (rest.starts_with(' ')) rest.remove_prefix(1);
  if (!rest.empty()) {
    const auto named = unit_named(rest);
    if (!named) return std::nullopt;
    unit = *named;
  }
  if (const auto integer = whole<std::int64_t>(number)) return time_from(Value(*integer), unit);
  double real = 0;
  const auto as_real = std::from_chars(number.begin(), number.end(), real);
  if (as_real.ec != std::errc() || as_real.ptr != number.end()) return std::nullopt;
  return time_of_real(real, unit);
}

}  // namespace

std::optional<Time> time_of_date(std::string_view text) {
  if (std::string_view clock = text; text.size() >= 5 && text[2] == ':') {
    const auto time = take_clock(clock);
    return clock.empty() ? time : std::nullopt;
  }
  if (text.size() < 10 || (text[4] != '-' && text[4] != '/') || text[7] != text[4]) {
    return std::nullopt;
  }
  const auto year = digits(text.substr(0, 4)), month = digits(text.substr(5, 2)),
             day = digits(text.substr(8, 2));
  // Nanoseconds from 1970 on do not reach further.
  if (!year || !month || !day || *year < 1970 || *year > 2200) return std::nullopt;
  const std::chrono::year_month_day date{std::chrono::year(static_cast<int>(*year)),
                                         std::chrono::month(static_cast<unsigned>(*month)),
                                         std::chrono::day(static_cast<unsigned>(*day))};
  if (!date.ok()) return std::nullopt;
  const Time midnight = std::chrono::sys_days(date).time_since_epoch();
  text.remove_prefix(10);
  if (text.empty()) return midnight;
  if (text[0] != 'T' && text[0] != 't' && text[0] != ' ') return std::nullopt;
  text.remove_prefix(1);
  const auto clock = take_clock(text);
  // Go prints "10:00:00.1 +0200 CEST m=+0.100": the zone again, and a clock that started with it.
  text = text.substr(0, text.find(" m="));
  const std::size_t name = text.rfind(' ');
  const bool is_said_twice = name != text.npos && name > 0 && is_ascii_letter(text.back());
  const auto offset = offset_in(is_said_twice ? text.substr(0, name) : text);
  if (!clock || !offset) return std::nullopt;
  return midnight + *clock - *offset;
}

std::optional<ToldTime> time_from(const Value& value, TimeUnit unit) {
  if (value.is_string()) return time_in_text(value.as_string(), unit);
  if (value.kind() == Value::Kind::integer) {
    const auto time = scaled(value.as_integer(), nanoseconds_in(unit));
    if (!time) return std::nullopt;
    return ToldTime{*time, unit == TimeUnit::unsaid};
  }
  if (value.kind() != Value::Kind::real) return std::nullopt;
  return time_of_real(value.as_real(), unit);
}

std::string cannot_read_time(const std::string& text) {
  return fmt::format(
      "`{}` is not a valid time: use nanoseconds, seconds with a decimal point, 1.5ms or "
      "2024-05-01T10:00:00.25Z",
      shown(text, 60));
}

Time time_since_1970(std::int64_t number) {
  constexpr Time earliest = std::chrono::hours(24 * 365 * 30),
                 latest = std::chrono::hours(24 * 365 * 130);
  for (const TimeUnit unit :
       {TimeUnit::seconds, TimeUnit::milliseconds, TimeUnit::microseconds, TimeUnit::nanoseconds}) {
    const auto time = scaled(number, nanoseconds_in(unit));
    if (time && *time > earliest && *time < latest) return *time;
  }
  return {};
}

Time TimeScale::settled(const ToldTime& told) const {
  if (!told.is_plain || unit_ == TimeUnit::unsaid) return told.time;
  return scaled(told.time.count(), nanoseconds_in(unit_)).value_or(told.time);
}

}  // namespace faultrig
