#include "checkers/history/numbers/ratio.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/multiprecision/cpp_int.hpp>

namespace faultrig {
namespace {

using boost::multiprecision::cpp_int;

constexpr int block_digits = 18;
constexpr std::int64_t block = 1'000'000'000'000'000'000;  // ten to that

// The library takes a number that begins with 0 for an octal one.
std::optional<cpp_int> natural(std::string_view digits) {
  if (digits.empty() || digits.size() > maximum_ratio_digits ||
      digits.find_first_not_of("0123456789") != std::string_view::npos) {
    return std::nullopt;
  }
  digits.remove_prefix(std::min(digits.find_first_not_of('0'), digits.size() - 1));
  return cpp_int(std::string(digits));
}

cpp_int power_of_ten(std::int64_t exponent) {
  return boost::multiprecision::pow(cpp_int(10), static_cast<unsigned>(exponent));
}

// How often `factor` is in the number, which is left without it.
unsigned take_factor(cpp_int& number, unsigned factor) {
  unsigned count = 0;
  for (; number % factor == 0; ++count) number /= factor;
  return count;
}

// The digits of a ratio behind the point of 0.DIGITS x 10^exponent, a block at a time.
class Expansion {
 public:
  Expansion(const ExactNumber& ratio, std::int64_t exponent)
      : rest_(*natural(ratio.digits)), denominator_(*natural(ratio.denominator)) {
    if (exponent > 0) {
      denominator_ *= power_of_ten(exponent);
    } else {
      rest_ *= power_of_ten(-exponent);
    }
  }
  // False when digits stand before the point.
  bool fits() const { return rest_ < denominator_; }
  std::int64_t next() {
    rest_ *= block;
    cpp_int quotient;
    boost::multiprecision::divide_qr(cpp_int(rest_), denominator_, quotient, rest_);
    return static_cast<std::int64_t>(quotient);
  }

 private:
  cpp_int rest_;
  cpp_int denominator_;
};

// A ratio lies between two powers of ten, or between this one and the next.
std::int64_t min_exponent(const ExactNumber& ratio) {
  return static_cast<std::int64_t>(ratio.digits.size()) -
         static_cast<std::int64_t>(ratio.denominator.size());
}

// Never equal: a decimal ends, the ratio does not.
std::strong_ordering compare_with_decimal(const ExactNumber& ratio, const ExactNumber& decimal) {
  const std::int64_t minimum = min_exponent(ratio);
  if (decimal.exponent < minimum) return std::strong_ordering::greater;
  if (decimal.exponent > minimum + 1) return std::strong_ordering::less;
  Expansion expansion(ratio, decimal.exponent);
  if (!expansion.fits()) return std::strong_ordering::greater;
  for (std::size_t at = 0; at < decimal.digits.size(); at += block_digits) {
    std::string digits = decimal.digits.substr(at, block_digits);
    digits.resize(block_digits, '0');
    const auto order = expansion.next() <=> std::stoll(digits);
    if (order != 0) return order;
  }
  return std::strong_ordering::greater;
}

// Compares the magnitudes and ignores the signs. At least one number is a ratio.
std::strong_ordering compare_ratios(const ExactNumber& a, const ExactNumber& b) {
  if (!b.is_ratio()) return compare_with_decimal(a, b);
  if (!a.is_ratio()) return 0 <=> compare_with_decimal(b, a);
  const cpp_int left = *natural(a.digits) * *natural(b.denominator);
  const cpp_int right = *natural(b.digits) * *natural(a.denominator);
  return left.compare(right) <=> 0;
}

// The decimal that the ratio begins with.
ExactNumber cut_off(const ExactNumber& ratio) {
  // Two ratios with denominators of n digits differ after 2 n places at the latest.
  const std::size_t count = 20 + ratio.digits.size() + 2 * ratio.denominator.size();
  const std::int64_t exponent = min_exponent(ratio) + 1;
  Expansion expansion(ratio, exponent);
  std::string digits;
  while (digits.size() < count) digits += fmt::format("{:018}", expansion.next());
  return decimal_of(ratio.is_negative, std::move(digits), exponent);
}

int sign_of(const ExactNumber& number) {
  return number.digits.empty() ? 0 : number.is_negative ? -1 : 1;
}

}  // namespace

std::optional<Value> ratio_from(std::string_view numerator, std::string_view denominator) {
  const bool is_negative = numerator.starts_with('-');
  if (is_negative || numerator.starts_with('+')) numerator.remove_prefix(1);
  std::optional<cpp_int> above = natural(numerator);
  std::optional<cpp_int> below = natural(denominator);
  if (!above || !below || *below == 0) return std::nullopt;
  const cpp_int common = boost::multiprecision::gcd(*above, *below);
  *above /= common;
  *below /= common;
  const std::string sign = is_negative ? "-" : "";
  cpp_int rest = *below;
  const std::int64_t places = std::max(take_factor(rest, 2), take_factor(rest, 5));
  if (rest == 1) {  // a decimal
    const cpp_int digits = *above * (power_of_ten(places) / *below);
    const std::string exponent = places == 0 ? "" : fmt::format("e-{}", places);
    return number_from(sign + digits.str() + exponent, Decimals::exact);
  }
  ExactNumber ratio;
  ratio.is_negative = is_negative;
  ratio.digits = above->str();
  ratio.exponent = static_cast<std::int64_t>(ratio.digits.size());
  ratio.denominator = below->str();
  ratio.nearest = cut_off(ratio).nearest;
  return Value::exact(std::move(ratio));
}

std::string to_text(const ExactNumber& number) {
  return decimal_text(number.is_ratio() ? cut_off(number) : number);
}

std::strong_ordering compare(const ExactNumber& a, const ExactNumber& b) {
  const int sign = sign_of(a);
  if (sign != sign_of(b)) return sign <=> sign_of(b);
  std::strong_ordering order = std::strong_ordering::equal;
  if (a.is_ratio() || b.is_ratio()) {
    order = compare_ratios(a, b);
  } else {
    order = a.exponent <=> b.exponent;
    if (order == 0) order = a.digits <=> b.digits;
  }
  return sign < 0 ? 0 <=> order : order;
}

}  // namespace faultrig
