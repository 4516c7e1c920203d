// Text columns and many brokers return 17 as "17".
#pragma once

#include <cstdint>
#include <optional>

#include "checkers/history/value.hpp"
#include "checkers/history/whole.hpp"

namespace faultrig {

// The integer if the value is a string of one, and otherwise the value itself.
inline Value unquoted_integer(const Value& value) {
  const auto number = value.is_string() ? whole<std::int64_t>(value.as_string()) : std::nullopt;
  return number ? Value(*number) : value;
}

}  // namespace faultrig
