// Fast parsers for the most common tokens in histories. They read from a text that ends in NUL
// bytes (text_pieces.hpp). Each returns the position after its token, or nullptr if there is none.
#pragma once

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>

#include "checkers/history/short_text.hpp"

namespace faultrig::plain_tokens {

enum CharacterClass : std::uint8_t { in_keyword = 1, in_quotes = 2, after_token = 4 };

inline constexpr std::array<std::uint8_t, 256> character_classes = [] {
  std::array<std::uint8_t, 256> classes{};
  for (std::size_t c = ' '; c <= '~'; ++c) classes[c] = in_keyword | in_quotes;
  for (const char c : std::string_view(" \t\r\n,()[]{}\";")) {
    std::uint8_t& of_c = classes[static_cast<unsigned char>(c)];
    of_c = static_cast<std::uint8_t>((of_c & in_quotes) | after_token);
  }
  classes['"'] = after_token;
  classes['\\'] = 0;
  return classes;
}();

inline bool is_in_class(char c, CharacterClass wanted) {
  return (character_classes[static_cast<unsigned char>(c)] & wanted) != 0;
}

// Returns the first position from `at` on whose character is not in the class.
inline const char* end_of_class(const char* at, CharacterClass wanted) {
  while (is_in_class(*at, wanted)) ++at;
  return at;
}

inline constexpr std::array<std::uint64_t, 9> powers_of_ten = {
    1, 10, 100, 1'000, 10'000, 100'000, 1'000'000, 10'000'000, 100'000'000};

// Converts eight decimal digits to a number. Each byte holds one digit, the first in the lowest
// byte.
[[gnu::always_inline]] inline std::uint64_t value_of_digits(std::uint64_t digits) {
  digits = (digits * (10 * 0x100 + 1) >> 8) & 0x00FF00FF00FF00FFULL;
  digits = (digits * (100 * 0x10000 + 1) >> 16) & 0x0000FFFF0000FFFFULL;
  return digits * (10000 * 0x100000000ULL + 1) >> 32;
}

// Converts up to eight digits at once, and returns how many there are.
[[gnu::always_inline]] inline std::size_t eight_digits(const char* at, std::uint64_t& out) {
  constexpr std::uint64_t ones = 0x0101010101010101ULL;
  const std::uint64_t digits = word_at<std::uint64_t>(at) ^ (ones * '0');
  const std::uint64_t others = ((digits + ones * 0x76) | digits) & (ones * 0x80);
  const auto count = static_cast<std::size_t>(std::countr_zero(others)) / 8;
  out = count == 0 ? 0 : value_of_digits(digits << (64 - 8 * count));
  return count;
}

// Parses a nonnegative integer without a leading zero, up to INT64_MAX. Returns the position after
// it, or nullptr if there is none.
[[gnu::always_inline]] inline const char* natural(const char* at, std::int64_t& out) {
  constexpr std::size_t max_digits = 19;  // as many as nanoseconds since 1970 have
  std::uint64_t number = 0;
  std::size_t count = eight_digits(at, number);
  if (count == 0 || (*at == '0' && count > 1)) return nullptr;
  for (std::size_t more = count; more == 8;) {
    std::uint64_t low = 0;
    more = eight_digits(at + count, low);
    number = number * powers_of_ten[more] + low;
    count += more;
    if (count > max_digits || number > INT64_MAX) return nullptr;
  }
  out = static_cast<std::int64_t>(number);
  return at + count;
}

// Parses an integer with an optional minus into `out`. Returns the position after it, or nullptr if
// there is none or it is -0.
[[gnu::always_inline]] inline const char* integer(const char* at, std::int64_t& out) {
  if (*at != '-') return natural(at, out);
  at = natural(at + 1, out);
  if (at == nullptr || out == 0) return nullptr;
  out = -out;
  return at;
}

// Returns `at` if it points to a delimiter, and nullptr otherwise.
[[gnu::always_inline]] inline const char* require_delimiter(const char* at) {
  return at != nullptr && is_in_class(*at, after_token) ? at : nullptr;
}

// Parses a quoted ASCII string without escapes. Returns the position after it, or nullptr.
inline const char* quoted(const char* at, std::string_view& out) {
  if (*at != '"') return nullptr;
  const char* const end = end_of_class(at + 1, in_quotes);
  out = {at + 1, end};
  return *end == '"' ? end + 1 : nullptr;
}

// Parses an EDN keyword into `out`, without its colon. Returns the position after it, or nullptr.
inline const char* keyword(const char* at, std::string_view& out) {
  if (*at != ':') return nullptr;
  const char* const end = end_of_class(at + 1, in_keyword);
  out = {at + 1, end};
  return out.empty() ? nullptr : require_delimiter(end);
}

// Matches the token `expected`, which must be shorter than the padding. Returns the position after
// it, or nullptr if it is absent or no delimiter follows.
[[gnu::always_inline]] inline const char* literal(const char* at, std::string_view expected) {
  const bool is_there = std::memcmp(at, expected.data(), expected.size()) == 0;
  return is_there ? require_delimiter(at + expected.size()) : nullptr;
}

}  // namespace faultrig::plain_tokens
