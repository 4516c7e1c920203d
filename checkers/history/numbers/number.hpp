// Parses and represents numbers of arbitrary precision.
//
// Idea: a number is a sign, its digits without zeros at either end, and a power of ten. Two numbers
// are equal if these are. Zeros are never expanded, so 1e1000000000 is cheap, and nothing is
// rounded. A ratio without a finite decimal, such as 1/3, is kept in lowest terms (ratio.hpp).
//
// Programs print doubles with 15, 17 or 50 digits, so a decimal counts as the nearest double if
// that double rounds to the same digits: 0.1 and 0.10000000000000001 are equal, but
// 0.10000000000000002 differs. This never applies to integers written in full, because ids differ
// in their last digit. Cost: linear in the text.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "checkers/history/value.hpp"

namespace faultrig {

struct ExactNumber {
  bool is_negative = false;
  std::string digits;         // the number is 0.DIGITS x 10^exponent; empty for 0
  std::int64_t exponent = 0;  // for a ratio, the number of digits in the numerator
  std::string denominator;    // empty unless it is a ratio, whose numerator is `digits`
  double nearest = 0;         // the nearest double; infinite if it is out of range

  bool is_ratio() const { return !denominator.empty(); }
};

// Whether a decimal may be a printed double, or every digit counts, as in EDN's 0.1M.
enum class Decimals { may_be_doubles, exact };

// Parses a number like `-12`, `+0.5` or `1.5e-9` into the simplest type that holds it: an integer,
// a double or an ExactNumber. Returns nullopt if the text is not a number, or its exponent has more
// than 15 digits.
std::optional<Value> number_from(std::string_view text,
                                 Decimals decimals = Decimals::may_be_doubles);

// Formats a number other than a ratio as JSON. `number_from` reads it back unchanged.
std::string decimal_text(const ExactNumber& number);

// Returns 0.DIGITS x 10^exponent. The digits may have leading and trailing zeros.
ExactNumber decimal_of(bool is_negative, std::string digits, std::int64_t exponent);
ExactNumber exact_of(std::int64_t number);
ExactNumber exact_of(double number);  // requires a finite number

// Converts a double to the 64-bit integer that it represents. Returns nullopt if there is none.
std::optional<std::int64_t> whole_number(double number);

}  // namespace faultrig
