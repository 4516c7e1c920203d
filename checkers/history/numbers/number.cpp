#include "checkers/history/numbers/number.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <limits>

#include "checkers/history/whole.hpp"

namespace faultrig {
namespace {

constexpr std::size_t maximum_exponent_digits = 15;
constexpr std::size_t digits_every_double_keeps = 15;
constexpr std::size_t max_double_digits = 767;
constexpr std::int64_t max_zeros_written_out = 100;
constexpr double first_that_skips_integers = 9007199254740992.0;  // 2^53

// Takes the parts of a number off the front of a text.
class Parts {
 public:
  explicit Parts(std::string_view text) : rest_(text) {}

  bool take(char first, char second) {
    if (!rest_.starts_with(first) && !rest_.starts_with(second)) return false;
    rest_.remove_prefix(1);
    return true;
  }
  bool take_minus() {
    const bool is_minus = rest_.starts_with('-');
    take('-', '+');
    return is_minus;
  }
  std::string_view take_digits() {
    const std::size_t end = std::min(rest_.find_first_not_of("0123456789"), rest_.size());
    const std::string_view digits = rest_.substr(0, end);
    rest_.remove_prefix(end);
    return digits;
  }
  bool is_done() const { return rest_.empty(); }

 private:
  std::string_view rest_;
};

std::optional<std::int64_t> take_exponent(Parts& parts) {
  const bool is_minus = parts.take_minus();
  std::string_view digits = parts.take_digits();
  if (digits.empty()) return std::nullopt;
  digits.remove_prefix(std::min(digits.find_first_not_of('0'), digits.size() - 1));
  if (digits.size() > maximum_exponent_digits) return std::nullopt;
  return *whole<std::int64_t>(digits) * (is_minus ? -1 : 1);
}

// Without zeros at either end. `exponent` as if the point stood before the first of the digits.
void set_digits(ExactNumber& number, std::string digits, std::int64_t exponent) {
  const std::size_t first = std::min(digits.find_first_not_of('0'), digits.size());
  digits.erase(0, first);
  digits.erase(digits.find_last_not_of('0') + 1);
  number.exponent = digits.empty() ? 0 : exponent - static_cast<std::int64_t>(first);
  number.digits = std::move(digits);
}

struct Spelled {
  ExactNumber number;
  bool is_whole = false;   // digits alone
  bool is_scaled = false;  // 15e-1, as to_text writes what must not be taken for a double
};

std::optional<Spelled> spelled(std::string_view text) {
  Spelled result;
  Parts parts(text);
  result.number.is_negative = parts.take_minus();
  const std::string_view whole = parts.take_digits();
  if (whole.empty()) return std::nullopt;
  const bool has_point = parts.take('.', '.');
  const std::string_view fraction = has_point ? parts.take_digits() : std::string_view();
  const bool has_exponent = parts.take('e', 'E');
  const std::optional<std::int64_t> exponent = has_exponent ? take_exponent(parts) : 0;
  if (!exponent || !parts.is_done()) return std::nullopt;
  set_digits(result.number, std::string(whole).append(fraction),
             *exponent + static_cast<std::int64_t>(whole.size()));
  result.is_whole = !has_point && !has_exponent;
  result.is_scaled = !has_point && has_exponent && whole.size() > 1;
  return result;
}

// `text` spells the number.
double nearest_double(std::string_view text, const ExactNumber& number) {
  if (text.starts_with('+')) text.remove_prefix(1);
  double nearest = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), nearest);
  if (error != std::errc::result_out_of_range) return nearest;
  const double size = number.exponent > 0 ? std::numeric_limits<double>::infinity() : 0.0;
  return number.is_negative ? -size : size;
}

// `text` as std::to_chars writes it: -1.25e-07.
ExactNumber from_scientific(std::string_view text, double nearest) {
  ExactNumber number = spelled(text)->number;
  number.nearest = nearest;
  return number;
}

ExactNumber rounded(double number, std::size_t digits) {
  std::array<char, max_double_digits + 16> text;
  const auto end = std::to_chars(text.data(), text.data() + text.size(), number,
                                 std::chars_format::scientific, static_cast<int>(digits) - 1)
                       .ptr;
  return from_scientific({text.data(), static_cast<std::size_t>(end - text.data())}, number);
}

bool has_same_digits(const ExactNumber& a, const ExactNumber& b) {
  return a.exponent == b.exponent && a.digits == b.digits;
}

// Whether the nearest double is what the text meant. The signs are the same.
bool is_double(const ExactNumber& number, Decimals decimals) {
  if (!std::isfinite(number.nearest) || number.nearest == 0) return number.digits.empty();
  const std::size_t digits = number.digits.size();
  if (digits <= digits_every_double_keeps && std::abs(number.exponent) < 300) return true;
  if (has_same_digits(number, exact_of(number.nearest))) return true;
  return decimals == Decimals::may_be_doubles && digits <= max_double_digits &&
         has_same_digits(number, rounded(number.nearest, digits));
}

std::optional<std::int64_t> whole_number(const ExactNumber& number) {
  const auto size = static_cast<std::int64_t>(number.digits.size());
  if (number.digits.empty()) return 0;
  if (number.is_ratio() || number.exponent < size || number.exponent > 19) return std::nullopt;
  std::string text = (number.is_negative ? "-" : "") + number.digits;
  text.append(static_cast<std::size_t>(number.exponent - size), '0');
  return whole<std::int64_t>(text);
}

// 12300, 1.23, 0.00123 or 1.23e-40, whichever people would write.
std::string readable(const ExactNumber& number) {
  const std::string& digits = number.digits;
  const auto size = static_cast<std::int64_t>(digits.size());
  const std::int64_t point = number.exponent;
  if (point >= size && point - size <= max_zeros_written_out) {
    return digits + std::string(static_cast<std::size_t>(point - size), '0');
  }
  if (point > 0 && point < size) {
    const auto whole = static_cast<std::size_t>(point);
    return digits.substr(0, whole) + '.' + digits.substr(whole);
  }
  if (point <= 0 && point > -5) {
    return "0." + std::string(static_cast<std::size_t>(-point), '0') + digits;
  }
  const std::string fraction = size > 1 ? '.' + digits.substr(1) : std::string();
  return fmt::format("{}{}e{}", digits[0], fraction, point - 1);
}

}  // namespace

std::optional<Value> number_from(std::string_view text, Decimals decimals) {
  if (const auto integer = whole<std::int64_t>(text)) return Value(*integer);
  std::optional<Spelled> read = spelled(text);
  if (!read) return std::nullopt;
  ExactNumber& number = read->number;
  number.nearest = nearest_double(text, number);
  if (read->is_scaled) decimals = Decimals::exact;
  if (!read->is_whole && is_double(number, decimals)) return Value(number.nearest);
  if (const auto integer = whole_number(number)) return Value(*integer);
  return Value::exact(std::move(number));
}

std::string decimal_text(const ExactNumber& number) {
  if (number.digits.empty()) return "0";
  const std::string sign = number.is_negative ? "-" : "";
  const auto size = static_cast<std::int64_t>(number.digits.size());
  const std::string text = readable(number);
  const bool is_written_out = text.find_first_not_of("0123456789") == std::string::npos;
  if (is_written_out || !is_double(number, Decimals::may_be_doubles)) return sign + text;
  return fmt::format("{}{}e{}", sign, number.digits, number.exponent - size);
}

ExactNumber decimal_of(bool is_negative, std::string digits, std::int64_t exponent) {
  ExactNumber result;
  result.is_negative = is_negative;
  set_digits(result, std::move(digits), exponent);
  const auto size = static_cast<std::int64_t>(result.digits.size());
  const std::string text =
      fmt::format("{}{}e{}", is_negative ? "-" : "", result.digits, result.exponent - size);
  if (size > 0) result.nearest = nearest_double(text, result);
  return result;
}

ExactNumber exact_of(std::int64_t number) {
  ExactNumber result = spelled(fmt::format("{}", number))->number;
  result.nearest = static_cast<double>(number);
  return result;
}

ExactNumber exact_of(double number) {
  std::array<char, 32> text;
  const auto end =
      std::to_chars(text.data(), text.data() + text.size(), number, std::chars_format::scientific)
          .ptr;
  return from_scientific({text.data(), static_cast<std::size_t>(end - text.data())}, number);
}

std::optional<std::int64_t> whole_number(double number) {
  if (std::abs(number) < first_that_skips_integers) {
    const auto whole = static_cast<std::int64_t>(number);
    if (static_cast<double>(whole) == number) return whole;
    return std::nullopt;
  }
  if (!(std::abs(number) < 1e19)) return std::nullopt;
  return whole_number(exact_of(number));
}

}  // namespace faultrig
