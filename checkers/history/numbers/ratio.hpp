// Parses Clojure's ratios, such as 1/3, and prints and compares exact numbers of any kind.
//
// Cost: quadratic in the digits, which are therefore limited.
#pragma once

#include <compare>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "checkers/history/numbers/number.hpp"

namespace faultrig {

constexpr std::size_t maximum_ratio_digits = 1000;  // of numerator and denominator each

// Parses a ratio from two strings of digits; the numerator may have a sign. The result is an
// integer or a decimal if possible. Returns nullopt if a part is malformed or too long, or the
// denominator is 0.
std::optional<Value> ratio_from(std::string_view numerator, std::string_view denominator);

// Formats a number as JSON. A ratio becomes a decimal with enough digits to keep different ratios
// distinct.
std::string to_text(const ExactNumber& number);

std::strong_ordering compare(const ExactNumber& a, const ExactNumber& b);

}  // namespace faultrig
