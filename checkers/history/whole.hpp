// Parses a text that consists of exactly one integer.
#pragma once

#include <charconv>
#include <concepts>
#include <optional>
#include <string_view>
#include <system_error>

namespace faultrig {

// Nothing where there is no number, something behind it, or no room for it in the type. A sign is a
// minus, for types that have one.
template <std::integral Number>
std::optional<Number> whole(std::string_view text) {
  Number number = 0;
  const char* const last = text.data() + text.size();
  const auto [end, error] = std::from_chars(text.data(), last, number);  // NOLINT: `last` bounds it
  if (error != std::errc() || end != last) return std::nullopt;
  return number;
}

}  // namespace faultrig
