// Recovers integers that a system returns as strings. Text columns and many brokers return 17 as
// "17", a decimal column returns "17.00", and a fixed-width column pads it with spaces.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "checkers/history/value.hpp"
#include "checkers/history/whole.hpp"
#include "checkers/strings.hpp"

namespace faultrig {

// Returns the integer if the value is a string of one, and otherwise the value itself.
inline Value unquoted_integer(const Value& value) {
  if (!value.is_string()) return value;
  const std::string_view text = strings::trim_end(value.as_string(), " ");
  const std::size_t point = text.find('.');
  const bool is_whole = text.ends_with('0') && text.find_last_not_of('0') == point;
  const auto number = whole<std::int64_t>(is_whole ? text.substr(0, point) : text);
  return number ? Value(*number) : value;
}

}  // namespace faultrig
