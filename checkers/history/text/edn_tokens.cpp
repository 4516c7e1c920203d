#include "checkers/history/text/edn_tokens.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <utility>

#include "checkers/history/numbers/number.hpp"
#include "checkers/history/numbers/ratio.hpp"
#include "checkers/history/text/decoded_text.hpp"

namespace faultrig {
namespace {

constexpr std::array<std::pair<std::string_view, char>, 6> character_names = {
    {{"newline", '\n'},
     {"space", ' '},
     {"tab", '\t'},
     {"return", '\r'},
     {"formfeed", '\f'},
     {"backspace", '\b'}}};

std::optional<std::uint32_t> code_in(std::string_view digits, int base) {
  std::uint32_t code = 0;
  const char* const first = digits.data();
  const char* const last = first + digits.size();
  const auto [end, error] = std::from_chars(first, last, code, base);
  if (digits.empty() || error != std::errc() || end != last) return std::nullopt;
  return code;
}

// `text` begins behind `\u`. Java's text has characters beyond U+FFFF as two halves.
std::size_t append_code(std::string_view text, std::string& out) {
  if (text.size() < 4) return 0;
  const auto first = code_in(text.substr(0, 4), 16);
  if (!first) return 0;
  const bool is_high = *first >= 0xD800 && *first < 0xDC00;
  if (is_high && text.size() >= 10 && text.substr(4, 2) == "\\u") {
    const auto second = code_in(text.substr(6, 4), 16);
    if (second && *second >= 0xDC00 && *second < 0xE000) {
      append_utf8(0x10000 + ((*first - 0xD800) << 10) + (*second - 0xDC00), out);
      return 10;
    }
  }
  append_utf8(*first, out);
  return 4;
}

bool is_octal(char c) { return c >= '0' && c <= '7'; }

}  // namespace

std::optional<Value> edn_number(std::string_view word) {
  if (word.find_first_not_of("0123456789") == std::string_view::npos) return number_from(word);
  const std::size_t slash = word.find('/');
  if (slash != std::string_view::npos) {
    return ratio_from(word.substr(0, slash), word.substr(slash + 1));
  }
  const std::size_t sign = word.starts_with('-') || word.starts_with('+') ? 1 : 0;
  if (word.substr(sign).starts_with("0x") || word.substr(sign).starts_with("0X")) {
    std::string digits(word.substr(0, word.starts_with('-') ? 1 : 0));
    digits += word.substr(sign + 2);
    std::int64_t number = 0;
    const char* const last = digits.data() + digits.size();
    const auto [end, error] = std::from_chars(digits.data(), last, number, 16);
    return error == std::errc() && end == last ? std::optional(Value(number)) : std::nullopt;
  }
  if (word.ends_with('M')) {
    word.remove_suffix(1);
    return number_from(word, Decimals::exact);
  }
  if (word.ends_with('N')) {
    word.remove_suffix(1);
    const bool is_whole = word.find_first_not_of("0123456789", sign) == std::string_view::npos;
    return is_whole ? number_from(word) : std::nullopt;
  }
  return number_from(word);
}

std::string edn_character(std::string_view name) {
  for (const auto& [known, character] : character_names) {
    if (name == known) return std::string(1, character);
  }
  std::string text;
  if (name.size() == 5 && name[0] == 'u' && append_code(name.substr(1), text) == 4) return text;
  if (name.size() > 1 && name.size() <= 4 && name[0] == 'o') {
    if (const auto code = code_in(name.substr(1), 8)) {
      append_utf8(*code, text);
      return text;
    }
  }
  return std::string(name);
}

std::size_t append_edn_escape(std::string_view text, std::string& out) {
  constexpr std::string_view letters = "ntrfb", meanings = "\n\t\r\f\b";
  if (const std::size_t at = letters.find(text[0]); at != std::string_view::npos) {
    out += meanings[at];
    return 1;
  }
  if (text[0] == 'u') {
    const std::size_t length = append_code(text.substr(1), out);
    return length == 0 ? 0 : length + 1;
  }
  if (is_octal(text[0])) {
    std::size_t length = 1;
    while (length < 3 && length < text.size() && is_octal(text[length])) ++length;
    append_utf8(*code_in(text.substr(0, length), 8), out);
    return length;
  }
  out += text[0];
  return 1;
}

}  // namespace faultrig
