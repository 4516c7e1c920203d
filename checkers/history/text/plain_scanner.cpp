#include "checkers/history/text/plain_scanner.hpp"

#include <charconv>
#include <utility>

namespace faultrig {
namespace {

constexpr int maximum_plain_depth = 8;

}  // namespace

bool PlainScanner::any(Value& out, int depth) {
  if (at_ == end_) return false;
  std::string text;
  std::int64_t number = 0;
  switch (*at_) {
    case '"':
      return string(text) && (out = Value(std::move(text)), true);
    case '[':
      return list(out, depth);
    case '{':
      return map(out, depth);
    case 'n':
      return word("null") && (out = Value(), true);
    case 't':
      return word("true") && (out = Value(true), true);
    case 'f':
      return word("false") && (out = Value(false), true);
    default:
      return integer(number) && (out = Value(number), true);
  }
}

bool PlainScanner::list(Value& out, int depth) {
  if (depth == maximum_plain_depth) return false;
  take('[');
  const std::size_t begin = items_.size();
  skip_space();
  if (!take(']')) {
    do {
      skip_space();
      Value item;
      if (!any(item, depth + 1)) return false;
      items_.push_back(std::move(item));
      skip_space();
    } while (take(','));
    if (!take(']')) return false;
  }
  out = Value(take_from(items_, begin));
  return true;
}

bool PlainScanner::map(Value& out, int depth) {
  if (depth == maximum_plain_depth) return false;
  take('{');
  Value::Map fields;
  skip_space();
  if (!take('}')) {
    do {
      auto& [name, value] = fields.emplace_back();
      skip_space();
      if (!string(name)) return false;
      skip_space();
      if (!take(':')) return false;
      skip_space();
      if (!any(value, depth + 1)) return false;
      skip_space();
    } while (take(','));
    if (!take('}')) return false;
  }
  out = Value(std::move(fields));
  return true;
}

bool PlainScanner::string(std::string& out) {
  if (!take('"')) return false;
  out = plain_run();
  while (!take('"')) {
    if (!take('\\') || !escaped(out)) return false;
    out += plain_run();
  }
  return true;
}

bool PlainScanner::escaped(std::string& out) {
  if (at_ == end_) return false;
  const char letter = *at_++;
  constexpr std::string_view letters = "\"\\/ntrbf", meant = "\"\\/\n\t\r\b\f";
  if (const auto which = letters.find(letter); which != letters.npos) {
    out += meant[which];
    return true;
  }
  // \u00XX of ASCII, as some programs write control characters.
  unsigned code = 0;
  if (letter != 'u' || end_ - at_ < 4) return false;
  const auto [end, problem] = std::from_chars(at_, at_ + 4, code, 16);
  if (problem != std::errc() || end != at_ + 4 || code >= 0x80) return false;
  at_ = end;
  out += static_cast<char>(code);
  return true;
}

bool PlainScanner::word(std::string_view expected) {
  const auto length = static_cast<std::ptrdiff_t>(expected.size());
  if (end_ - at_ < length || std::string_view(at_, expected.size()) != expected) return false;
  at_ += length;
  return true;
}

bool read_plain_json(std::string_view text, Value& out) {
  PlainScanner scanner(text);
  return scanner.any(out) && scanner.is_at_end();
}

}  // namespace faultrig
