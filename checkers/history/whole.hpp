// Parses a text that consists of exactly one integer.
#pragma once

#include <charconv>
#include <concepts>
#include <optional>
#include <string_view>
#include <system_error>

namespace faultrig {

// Parses all of `text` as a decimal integer. Returns nullopt if it is not one, has trailing
// characters or overflows `Number`. The only sign allowed is a minus, for signed types.
template <std::integral Number>
std::optional<Number> whole(std::string_view text) {
  Number number = 0;
  const char* const last = text.data() + text.size();
  const auto [end, error] = std::from_chars(text.data(), last, number);  // NOLINT: `last` bounds it
  if (error != std::errc() || end != last) return std::nullopt;
  return number;
}

}  // namespace faultrig
