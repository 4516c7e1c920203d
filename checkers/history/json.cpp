#include "checkers/history/json.hpp"

#include <fmt/format.h>

#include <array>
#include <charconv>
#include <cmath>
#include <limits>
#include <nlohmann/json.hpp>

#include "checkers/history/append_json.hpp"
#include "checkers/history/numbers/number.hpp"
#include "checkers/history/numbers/ratio.hpp"
#include "checkers/history/text/plain_scanner.hpp"

namespace faultrig {
namespace {

constexpr std::size_t maximum_depth = 64;

// The library refuses numbers beyond the range of doubles before anybody sees their digits. So its
// doubles are these, which never admit to being infinite.
struct AnyReal {
  constexpr AnyReal(double number = 0) noexcept : value(number) {}
  constexpr operator double&() noexcept { return value; }  // where the library puts what it read
  operator double() const noexcept {
    return std::isfinite(value) ? value : std::numeric_limits<double>::max();
  }
  double value;
};

using Json = nlohmann::basic_json<std::map, std::vector, std::string, bool, std::int64_t,
                                  std::uint64_t, AnyReal>;

// Builds Values straight from the reader's events: no document tree in between, and the depth is
// bounded here because a recursive reader would overflow its stack on hostile input.
class ValueBuilder final : public nlohmann::json_sax<Json> {
 public:
  bool null() override { return add(Value()); }
  bool boolean(bool value) override { return add(Value(value)); }
  bool number_integer(std::int64_t value) override { return add(Value(value)); }
  bool number_unsigned(std::uint64_t value) override {
    if (value > static_cast<std::uint64_t>(INT64_MAX))
      return add(*number_from(std::to_string(value)));
    return add(Value(static_cast<std::int64_t>(value)));
  }
  // Also of integers that are too long for the other two.
  bool number_float(AnyReal value, const std::string& text) override {
    if (is_text_of(value.value, text)) return add(Value(value.value));
    std::optional<Value> number = number_from(text);
    if (!number) throw JsonError(0, fmt::format("the exponent of {:.40} is too long", text));
    return add(std::move(*number));
  }
  bool string(std::string& value) override { return add(Value(std::move(value))); }
  bool binary(binary_t&) override { return false; }
  bool start_object(std::size_t) override { return open(true); }
  bool key(std::string& value) override {
    open_.back().key = std::move(value);
    return true;
  }
  bool end_object() override { return close(); }
  bool start_array(std::size_t) override { return open(false); }
  bool end_array() override { return close(); }
  bool parse_error(std::size_t position, const std::string&,
                   const nlohmann::detail::exception& error) override {
    throw JsonError(position == 0 ? 0 : position - 1, plain(error.what()));
  }

  Value take() { return std::move(result_); }

 private:
  // Whether this is sure at a glance, as it nearly always is: a sign, a point and at most 15
  // digits, or what most programs print.
  static bool is_text_of(double value, std::string_view text) {
    if (text.size() <= 16 && text.find_first_of("eE") == text.npos) return true;
    if (text.find_first_of(".eE") == text.npos) return false;  // an integer keeps its digits
    std::array<char, 32> usual;
    const auto end = std::to_chars(usual.data(), usual.data() + usual.size(), value).ptr;
    return text == std::string_view(usual.data(), static_cast<std::size_t>(end - usual.data()));
  }

  struct Open {
    bool is_map;
    std::string key;
    Value::List items;
    Value::Map fields;
  };

  // "[json.exception.parse_error.101] parse error at ...: syntax error ..." -> "syntax error ..."
  static std::string plain(std::string_view text) {
    auto at = text.find(": ");
    return std::string(at == std::string_view::npos ? text : text.substr(at + 2));
  }

  bool open(bool is_map) {
    if (open_.size() >= maximum_depth) {
      throw JsonError(0, fmt::format("nested more than {} deep", maximum_depth));
    }
    open_.push_back({is_map, {}, {}, {}});
    return true;
  }
  bool close() {
    Open done = std::move(open_.back());
    open_.pop_back();
    return add(done.is_map ? Value(std::move(done.fields)) : Value(std::move(done.items)));
  }
  bool add(Value value) {
    if (open_.empty()) {
      result_ = std::move(value);
    } else if (open_.back().is_map) {
      open_.back().fields.emplace_back(std::move(open_.back().key), std::move(value));
    } else {
      open_.back().items.push_back(std::move(value));
    }
    return true;
  }

  std::vector<Open> open_;
  Value result_;
};

// Length of the well-formed UTF-8 sequence at `at`, 0 when there is none (RFC 3629 section 4).
std::size_t utf8_length(std::string_view text, std::size_t at) {
  const auto byte = [&](std::size_t i) { return static_cast<unsigned char>(text[i]); };
  const unsigned char lead = byte(at);
  std::size_t length = 0;
  unsigned char low = 0x80, high = 0xBF;
  if (lead < 0x80) return 1;
  if (lead >= 0xC2 && lead <= 0xDF) {
    length = 2;
  } else if (lead >= 0xE0 && lead <= 0xEF) {
    length = 3;
    if (lead == 0xE0) low = 0xA0;
    if (lead == 0xED) high = 0x9F;
  } else if (lead >= 0xF0 && lead <= 0xF4) {
    length = 4;
    if (lead == 0xF0) low = 0x90;
    if (lead == 0xF4) high = 0x8F;
  } else {
    return 0;
  }
  if (at + length > text.size() || byte(at + 1) < low || byte(at + 1) > high) return 0;
  for (std::size_t i = 2; i < length; ++i) {
    if (byte(at + i) < 0x80 || byte(at + i) > 0xBF) return 0;
  }
  return length;
}

// What would steer a terminal, or show text in another order than it has: U+0080 to U+009F, and the
// marks that turn the direction of all that follows.
bool is_steering(std::string_view character) {
  if (character.size() == 2) return character[0] == '\xC2' && character < "\xC2\xA0";
  return (character >= "\xE2\x80\xAA" && character <= "\xE2\x80\xAE") ||
         (character >= "\xE2\x81\xA6" && character <= "\xE2\x81\xA9");
}

// The code point of a character of two or three bytes.
unsigned code_of(std::string_view character) {
  const auto byte = [&](std::size_t at) {
    return static_cast<unsigned char>(character[at]) & 0x3Fu;
  };
  if (character.size() == 2) return (byte(0) & 0x1F) << 6 | byte(1);
  return (byte(0) & 0x0F) << 12 | byte(1) << 6 | byte(2);
}

// Stands for itself, as most characters do.
bool is_plain(char c) { return c >= ' ' && c < '\x7F' && c != '"' && c != '\\'; }

void append_text(std::string& out, std::string_view text) {
  for (std::size_t i = 0; i < text.size();) {
    const std::size_t begin = i;
    while (i < text.size() && is_plain(text[i])) ++i;
    out.append(text, begin, i - begin);
    if (i == text.size()) return;
    const auto c = static_cast<unsigned char>(text[i]);
    if (c == '"' || c == '\\') {
      out += '\\';
      out += text[i++];
    } else if (c < 0x20 || c == 0x7F) {
      switch (c) {
        case '\n':
          out += "\\n";
          break;
        case '\t':
          out += "\\t";
          break;
        case '\r':
          out += "\\r";
          break;
        default:
          out += fmt::format("\\u{:04x}", c);
      }
      ++i;
    } else if (std::size_t length = utf8_length(text, i); length > 0) {
      const std::string_view character = text.substr(i, length);
      if (length > 1 && is_steering(character)) {
        out += fmt::format("\\u{:04x}", code_of(character));
      } else {
        out += character;
      }
      i += length;
    } else {
      out += "\xEF\xBF\xBD";
      ++i;
    }
  }
}

void append_string(std::string& out, std::string_view text) {
  out += '"';
  append_text(out, text);
  out += '"';
}

void append_real(std::string& out, const Value& value) {
  if (const ExactNumber* exact = value.as_exact()) {
    out += to_text(*exact);
  } else if (!std::isfinite(value.as_real())) {
    out += "null";
  } else {
    std::string digits = fmt::format("{}", value.as_real());
    // Keep it a real when read back: 3 would come back as an integer.
    if (digits.find_first_of(".e") == std::string::npos) digits += ".0";
    out += digits;
  }
}

void append(std::string& out, const Value& value) {
  switch (value.kind()) {
    case Value::Kind::nil:
      out += "null";
      return;
    case Value::Kind::boolean:
      out += value.as_boolean() ? "true" : "false";
      return;
    case Value::Kind::integer: {
      const fmt::format_int digits(value.as_integer());
      out.append(digits.data(), digits.size());
      return;
    }
    case Value::Kind::real:
      append_real(out, value);
      return;
    case Value::Kind::string:
      out += value.is_keyword() ? "\":" : "\"";
      append_text(out, value.as_string());
      out += '"';
      return;
    case Value::Kind::list: {
      char separator = '[';
      for (const Value& item : value.as_list()) {
        out += separator;
        append(out, item);
        separator = ',';
      }
      out += value.as_list().empty() ? "[]" : "]";
      return;
    }
    case Value::Kind::map: {
      char separator = '{';
      for (const auto& [key, field] : value.as_map()) {
        out += separator;
        append_string(out, key);
        out += ':';
        append(out, field);
        separator = ',';
      }
      out += value.as_map().empty() ? "{}" : "}";
      return;
    }
  }
}

}  // namespace

Value parse_json(std::string_view text) {
  if (Value plain; read_plain_json(text, plain)) return plain;
  ValueBuilder builder;
  try {
    Json::sax_parse(text.begin(), text.end(), &builder);
  } catch (const Json::exception& error) {
    throw JsonError(0, error.what());
  }
  return builder.take();
}

std::string to_json(const Value& value) {
  std::string out;
  append(out, value);
  return out;
}

void append_json(std::string& out, const Value& value) { append(out, value); }
void append_json_text(std::string& out, std::string_view text) { append_string(out, text); }

}  // namespace faultrig
