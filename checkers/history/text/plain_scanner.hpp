// A fast one-pass parser for "plain" JSON, the subset that programs mostly print: ASCII strings,
// integers of at most 18 digits, and lists and objects nested at most 8 deep.
//
// A method returns false on anything else, whether valid JSON or not. The scanner must not be used
// after that, and the full parser (json.hpp) takes over the whole text.
#pragma once

#include <cstddef>
#include <cstdint>
#include <iterator>
#include <string>
#include <string_view>

#include "checkers/history/short_text.hpp"
#include "checkers/history/value.hpp"

namespace faultrig {

class PlainScanner {
 public:
  explicit PlainScanner(std::string_view text) : at_(text.data()), end_(at_ + text.size()) {}

  // Parses a value of any type into `out`. Returns false if the text needs the full JSON parser.
  bool any(Value& out, int depth = 0);
  // Parses an integer. It stops inside `1.5` or `1e3`, so that the caller fails on the next token.
  bool integer(std::int64_t& out) {
    const bool negative = take('-');
    const char* const begin = at_;
    const char* at = begin;  // a local can stay in a register, unlike a member
    std::int64_t number = 0;
    while (at != end_ && *at >= '0' && *at <= '9') {
      if (at - begin == maximum_digits) return false;
      number = number * 10 + (*at++ - '0');
    }
    at_ = at;
    const auto digits = at_ - begin;
    if (digits == 0 || (*begin == '0' && (digits > 1 || negative))) return false;
    out = negative ? -number : number;
    return true;
  }
  // Parses a string without escapes. `out` points into the text.
  bool string(std::string_view& out) {
    if (!take('"')) return false;
    out = plain_run();
    return take('"');
  }
  // Parses a string that may have the usual escapes.
  bool string(std::string& out);

  // Consumes the next character if it is `expected`.
  bool take(char expected) {
    if (at_ == end_ || *at_ != expected) return false;
    ++at_;
    return true;
  }
  // Consumes a string literal if it comes next. Its length is constant, so the comparison takes a
  // few integer operations.
  template <std::size_t size>
  [[gnu::always_inline]] bool take_text(const char (&expected)[size]) {
    constexpr std::size_t length = size - 1;
    if (static_cast<std::size_t>(end_ - at_) < length) return false;
    std::uint64_t differs = 0;
    if constexpr (length >= 8) {
      for (std::size_t i = 0; i + 8 < length; i += 8)
        differs |= word_at<std::uint64_t>(at_ + i) ^ word_at<std::uint64_t>(expected + i);
      differs |=
          word_at<std::uint64_t>(at_ + length - 8) ^ word_at<std::uint64_t>(expected + length - 8);
    } else {
      differs = load_bytes(at_, length) ^ load_bytes(expected, length);
    }
    if (differs == 0) at_ += length;
    return differs == 0;
  }
  void skip_space() {
    while (at_ != end_ && *at_ == ' ') ++at_;
  }
  bool is_at_end() const { return at_ == end_; }

 private:
  static constexpr int maximum_digits = 18;  // always fits into 64 bits

  // Parses an array into `out`. Returns false if the text needs the full JSON parser.
  bool list(Value& out, int depth);
  // Parses an object into `out`. Returns false if the text needs the full JSON parser.
  bool map(Value& out, int depth);
  // Consumes `expected` if it comes next, and returns whether it did.
  bool word(std::string_view expected);
  // Decodes the escape after a backslash and appends it to `out`.
  bool escaped(std::string& out);
  // Consumes printable ASCII up to the next quote or backslash.
  std::string_view plain_run() {
    const char* const begin = at_;
    while (at_ != end_ && *at_ != '"' && *at_ != '\\') {
      const auto c = static_cast<unsigned char>(*at_);
      if (c < 0x20 || c >= 0x7F) break;
      ++at_;
    }
    return {begin, static_cast<std::size_t>(at_ - begin)};
  }

  const char* at_;
  const char* end_;
  Value::List items_;  // a stack of the items of the unfinished lists
};

// Parses the whole text into `out`. Returns false if it is not plain JSON.
bool read_plain_json(std::string_view text, Value& out);

// Moves the elements from `begin` on out of a parser's stack, into a list of exactly that size.
// `open` keeps its capacity for the next list.
inline Value::List take_from(Value::List& open, std::size_t begin) {
  const auto first = open.begin() + static_cast<std::ptrdiff_t>(begin);
  Value::List items(std::make_move_iterator(first), std::make_move_iterator(open.end()));
  open.erase(first, open.end());
  return items;
}

}  // namespace faultrig
