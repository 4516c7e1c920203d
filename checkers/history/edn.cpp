#include "checkers/history/edn.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "checkers/history/text/edn_tokens.hpp"
#include "checkers/history/text/plain_scanner.hpp"

namespace faultrig {
namespace {

// A table, since every byte of a file is looked up in one.
constexpr std::array<bool, 256> table_of(std::string_view characters) {
  std::array<bool, 256> table{};
  for (const char c : characters) table[static_cast<unsigned char>(c)] = true;
  return table;
}

bool is_blank(char c) {
  static constexpr auto table = table_of(" \t\n\r\f\v,");
  return table[static_cast<unsigned char>(c)];
}

bool ends_token(char c) {
  static constexpr auto table = table_of(" \t\n\r\f\v,()[]{}\";");
  return table[static_cast<unsigned char>(c)];
}

char closing_of(char opening) { return opening == '(' ? ')' : opening == '[' ? ']' : '}'; }

// How a key of a map is spelled in a Value; equal numbers are one key.
std::string key_text(const Value& key) {
  if (key.is_string()) return key.as_string();
  return key.is_integer() ? Value(key.as_integer()).to_string() : key.to_string();
}

// `:a` in `#:space{:a 1}` is `:space/a`, and `:_/a` is `:a`.
std::string key_in_space(const Value& key, std::string_view space) {
  std::string name = key_text(key);
  if (space.empty() || !key.is_keyword()) return name;
  if (name.starts_with("_/")) return name.substr(2);
  return name.find('/') == std::string::npos ? fmt::format("{}/{}", space, name) : name;
}

// The words of transactions are no values, and their keys are those of maps elsewhere.
Value list_of(Value::List items) {
  if (items.size() == 3 && is_edn_step_word(items[0])) {
    items[0] = Value(items[0].as_string());
    if (items[1].is_keyword()) items[1] = Value(items[1].as_string());
  }
  return Value(std::move(items));
}

// Only the last part of `#object[class address what]` means something to people.
Value tagged(std::string_view tag, Value form) {
  const bool is_object = tag == "object" && form.is_list() && form.as_list().size() == 3;
  return is_object ? form.as_list()[2] : form;
}

}  // namespace

void EdnReader::refuse(const std::string& what, bool is_cut_off) const {
  throw EdnError(line_, what, is_cut_off);
}

void EdnReader::advance() {
  if (text_[at_] == '\n') ++line_;
  ++at_;
}

void EdnReader::skip_blank(int depth) {
  if (depth > maximum_depth) refuse(fmt::format("nested more than {} deep", maximum_depth));
  while (!is_at_end()) {
    const char mark = peek();
    if (is_blank(mark)) {
      advance();
      continue;
    }
    const std::size_t begin = at_;
    const std::int64_t line = line_;
    if (mark == ';' || (mark == '#' && text_.substr(at_, 2) == "#!")) {
      while (!is_at_end() && peek() != '\n') ++at_;
    } else if (mark == '#' && text_.substr(at_, 2) == "#_") {
      at_ += 2;
      read_next(depth + 1, "#_");
    } else {
      return;
    }
    if (depth == 0) comments_.push_back({line, text_.substr(begin, at_ - begin)});
  }
}

std::optional<Value> EdnReader::next() {
  if (has_left_) return std::nullopt;
  skip_blank(0);
  form_line_ = line_;
  if (is_at_end()) {
    if (entered_closing_ != 0) refuse("the text ends inside a list", true);
    return std::nullopt;
  }
  if (entered_closing_ != 0 && peek() == entered_closing_) {
    ++at_;
    has_left_ = true;
    skip_blank(0);
    if (!is_at_end()) refuse("unexpected text after the end of the list");
    return std::nullopt;
  }
  return read_form(0);
}

bool EdnReader::enter_list() {
  skip_blank(0);
  if (is_at_end() || (peek() != '[' && peek() != '(')) return false;
  entered_closing_ = closing_of(peek());
  ++at_;
  return true;
}

Value EdnReader::read_next(int depth, std::string_view after) {
  skip_blank(depth);
  if (is_at_end()) refuse(fmt::format("the text ends after {}", after), true);
  return read_form(depth);
}

Value EdnReader::read_form(int depth) {
  if (depth > maximum_depth) refuse(fmt::format("nested more than {} deep", maximum_depth));
  switch (peek()) {
    case '(':
    case '[': {
      const char closing = closing_of(peek());
      ++at_;
      return list_of(read_items(closing, depth + 1));
    }
    case '{':
      ++at_;
      return read_map(depth + 1);
    case '"':
      return read_string();
    case '\\':
      return read_character();
    case '#':
      return read_dispatch(depth + 1);
    case '^':
      ++at_;
      read_next(depth + 1, "^");
      return read_next(depth + 1, "metadata");
    case '\'':
      ++at_;
      return read_next(depth + 1, "a quote");
    case ')':
    case ']':
    case '}':
      refuse(fmt::format("unmatched `{}`", peek()));
    default:
      return value_of_token(read_token());
  }
}

Value::List EdnReader::read_items(char closing, int depth) {
  const std::size_t begin = items_.size();
  while (true) {
    skip_blank(depth);
    if (is_at_end()) refuse("the text ends inside a list", true);
    if (peek() == closing) break;
    items_.push_back(read_form(depth));
  }
  ++at_;
  return take_from(items_, begin);
}

Value EdnReader::read_map(int depth, std::string_view space) {
  Value::Map fields;
  while (true) {
    skip_blank(depth);
    if (is_at_end()) refuse("the text ends inside a map", true);
    if (peek() == '}') break;
    std::string key = key_in_space(read_form(depth), space);
    skip_blank(depth);
    if (is_at_end()) refuse("the text ends inside a map", true);
    if (peek() == '}') refuse(fmt::format("the key {} of a map has no value", key));
    fields.emplace_back(std::move(key), read_form(depth));
  }
  ++at_;
  return Value(std::move(fields));
}

Value EdnReader::read_string() {
  std::string text;
  ++at_;
  while (!is_at_end() && peek() != '"') {
    if (peek() != '\\') {
      text += peek();
      advance();
      continue;
    }
    ++at_;
    if (is_at_end()) break;
    const std::size_t length = append_edn_escape(text_.substr(at_), text);
    if (length == 0) refuse("\\u must be followed by four hexadecimal digits");
    advance();
    at_ += length - 1;
  }
  if (is_at_end()) refuse("the text ends inside a string", true);
  ++at_;
  return Value(std::move(text));
}

// `#"a\d+"`: a backslash stands for itself, and a quote behind it belongs to the pattern.
Value EdnReader::read_pattern() {
  const std::size_t begin = ++at_;
  while (!is_at_end() && peek() != '"') {
    if (peek() == '\\') ++at_;
    if (!is_at_end()) advance();
  }
  if (is_at_end()) refuse("the text ends inside a pattern", true);
  return Value(text_.substr(begin, at_++ - begin));
}

// `\a`, `\newline` ...: kept as text.
Value EdnReader::read_character() {
  ++at_;
  if (is_at_end()) refuse("the text ends after a backslash", true);
  const std::size_t begin = at_;
  advance();
  while (!is_at_end() && !ends_token(peek())) ++at_;
  return Value(edn_character(text_.substr(begin, at_ - begin)));
}

Value EdnReader::read_dispatch(int depth) {
  ++at_;
  if (is_at_end()) refuse("the text ends after #", true);
  switch (peek()) {
    case '{': {
      ++at_;
      Value::List items = read_items('}', depth);
      std::sort(items.begin(), items.end());
      return Value(std::move(items));
    }
    case '"':
      return read_pattern();
    case '<':
      return read_unreadable();
    case ':':
      return read_map_in_space(depth);
    case '^':  // as metadata was written long ago
    case '(':  // a function
      return read_form(depth);
    case '\'':  // a var
      return Value(fmt::format("#{}", read_token()));
    case '#': {
      ++at_;
      const std::string_view name = read_token();
      if (name == "Inf" || name == "-Inf" || name == "NaN") return Value(fmt::format("##{}", name));
      refuse("expected Inf, -Inf or NaN after ##");
    }
    default:
      return read_tagged(depth);
  }
}

Value EdnReader::read_tagged(int depth) {
  const std::string_view tag = read_token();
  if (tag.empty()) refuse("expected a tag or a set after #");
  return tagged(tag, read_next(depth, "a tag"));
}

// `#:space{:a 1}`.
Value EdnReader::read_map_in_space(int depth) {
  std::string_view space = read_token();
  space.remove_prefix(std::min(space.find_first_not_of(':'), space.size()));
  skip_blank(depth);
  if (is_at_end()) refuse("the text ends before a map", true);
  if (peek() != '{') refuse("expected a map after #: and a name");
  ++at_;
  return read_map(depth, space);
}

// `#<Object java.lang.Object@1f>`: what old versions wrote for things that nobody can read back.
Value EdnReader::read_unreadable() {
  const std::size_t begin = at_;
  int open = 0;
  do {
    if (is_at_end()) refuse("the text ends inside #<", true);
    open += peek() == '<' ? 1 : peek() == '>' ? -1 : 0;
    advance();
  } while (open > 0);
  return Value(fmt::format("#{}", text_.substr(begin, at_ - begin)));
}

std::string_view EdnReader::read_token() {
  const std::size_t begin = at_;
  while (!is_at_end() && !ends_token(peek())) ++at_;
  return text_.substr(begin, at_ - begin);
}

Value EdnReader::value_of_token(std::string_view token) const {
  if (token == "nil") return Value();
  if (token == "true") return Value(true);
  if (token == "false") return Value(false);
  if (token.starts_with(':')) {
    if (token.size() == 1) refuse("a keyword without a name");
    return Value::keyword(std::string(token.substr(1)));
  }
  const std::size_t sign = token.starts_with('-') || token.starts_with('+') ? 1 : 0;
  const bool is_number = token.size() > sign && token[sign] >= '0' && token[sign] <= '9';
  if (is_number) {
    if (std::optional<Value> number = edn_number(token)) return std::move(*number);
    refuse(fmt::format("`{:.60}` is not a valid number", token));
  }
  if (token == "..." || token == "\xE2\x80\xA6") {
    // Printers shorten what they show, and Jepsen keeps all of it.
    refuse("`...` marks omitted data; use the complete history.edn from Jepsen's store");
  }
  for (const char c : token) {
    if (static_cast<unsigned char>(c) < 0x20) refuse("a control character is not valid in EDN");
  }
  return Value(token);
}

bool is_edn_step_word(const Value& first) {
  if (!first.is_keyword()) return false;
  const std::string_view word = first.as_string();
  return word == "r" || word == "w" || word == "append" || word == "read" || word == "write";
}

Value parse_edn(std::string_view text) {
  EdnReader reader(text);
  std::optional<Value> value = reader.next();
  if (!value) throw EdnError(reader.line(), "expected an EDN form", true);
  if (reader.next()) throw EdnError(reader.line(), "unexpected text after the form", false);
  return std::move(*value);
}

}  // namespace faultrig
