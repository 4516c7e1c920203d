#include "checkers/history/text/loose_json.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <string>
#include <utility>

#include "checkers/history/json.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/history/text/edn_tokens.hpp"

namespace faultrig {
namespace {

constexpr int max_nested = 64;

bool is_of_word(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
         c == '$' || c == '.' || c == '-' || c == '+' || static_cast<unsigned char>(c) >= 0x80;
}

class LooseJson {
 public:
  explicit LooseJson(std::string_view text) : text_(text) {}

  Value value(int depth) {
    if (depth > max_nested) refuse(fmt::format("nested more than {} deep", max_nested));
    skip_blank();
    switch (peek()) {
      case '{':
        return map_or_set(depth);
      case '[':
        return Value(items(']', depth));
      case '(':
        return in_brackets(depth);
      case '"':
      case '\'':
      case '`':
        return Value(quoted());
      default:
        return worded(depth);
    }
  }
  std::size_t at() const { return at_; }

 private:
  [[noreturn]] void refuse(const std::string& what) const { throw JsonError(at_, what); }
  char peek() const {
    if (at_ >= text_.size()) refuse("the text ends inside a value");
    return text_[at_];
  }
  bool take(char expected) {
    skip_blank();
    if (peek() != expected) return false;
    ++at_;
    return true;
  }
  bool skip_to(std::string_view end) {
    at_ = std::min(text_.find(end, at_), text_.size());
    return true;
  }

  void skip_blank() {
    while (at_ < text_.size()) {
      const std::string_view two = text_.substr(at_, 2);
      if (two == "//" || two.starts_with('#')) {
        skip_to("\n");
      } else if (two == "/*") {
        skip_to("*/");
        at_ = std::min(at_ + 2, text_.size());
      } else if (two.find_first_of(" \t\r\n") == 0) {
        ++at_;
      } else {
        return;
      }
    }
  }

  Value::List items(char closing, int depth) {
    Value::List list;
    ++at_;
    while (!take(closing)) {
      list.push_back(value(depth + 1));
      if (take(',')) continue;
      if (!take(closing)) refuse(fmt::format("expected a comma or `{}` after an item", closing));
      break;
    }
    return list;
  }

  // (1, 2) is a list and (1) is 1.
  Value in_brackets(int depth) {
    const std::size_t begin = at_;
    Value::List list = items(')', depth);
    const std::string_view inside = text_.substr(begin, at_ - begin - 1);
    const bool has_comma = inside.find_last_not_of(" \t\r\n") != inside.npos &&
                           inside[inside.find_last_not_of(" \t\r\n")] == ',';
    if (list.size() == 1 && !has_comma) return std::move(list.front());
    return Value(std::move(list));
  }

  Value map_or_set(int depth) {
    Value::Map fields;
    Value::List members;
    ++at_;
    while (!take('}')) {
      Value key = value(depth + 1);
      if (take(':')) {
        if (!members.empty()) refuse("unexpected key among the members of a set");
        std::string name = key.is_string() ? key.as_string() : key.to_string();
        fields.emplace_back(std::move(name), value(depth + 1));
      } else {
        if (!fields.empty()) refuse("a key of a map has no value");
        members.push_back(std::move(key));
      }
      if (take(',')) continue;
      if (!take('}')) refuse("expected a comma or `}` after a field");
      break;
    }
    if (members.empty()) return Value(std::move(fields));
    std::sort(members.begin(), members.end());
    return Value(std::move(members));
  }

  std::string quoted() {
    const std::size_t begin = at_;
    const char quote = text_[at_++];
    std::string text;
    while (peek() != quote) {
      if (peek() == '\n' && quote != '`')
        refuse("a string is not closed before the end of its line");
      if (text_[at_] != '\\') {
        text += text_[at_++];
        continue;
      }
      ++at_;
      escaped(text);
    }
    ++at_;
    if (quote != '"') return text;
    // As the JSON reader understands it, where that does.
    try {
      return parse_json(text_.substr(begin, at_ - begin)).as_string();
    } catch (const JsonError&) {
      return text;
    }
  }

  void escaped(std::string& text) {
    if (peek() == 'x') {  // \x41, of Python and JavaScript
      unsigned code = 0;
      const std::string_view digits = text_.substr(at_ + 1, 2);
      const auto [end, error] =
          std::from_chars(digits.data(), digits.data() + digits.size(), code, 16);
      if (error != std::errc() || end != digits.data() + 2)
        refuse("\\x must be followed by two digits");
      at_ += 3;
      const std::string same = fmt::format("u{:04x}", code);
      append_edn_escape(same, text);
      return;
    }
    const std::size_t length = append_edn_escape(text_.substr(at_), text);
    if (length == 0) refuse("\\u must be followed by four hexadecimal digits");
    at_ += length;
  }

  // Words and numbers, and what is called with something in brackets.
  Value worded(int depth) {
    const std::size_t begin = at_;
    while (at_ < text_.size() && is_of_word(text_[at_])) ++at_;
    const std::string_view word = text_.substr(begin, at_ - begin);
    if (word.empty())
      refuse(fmt::format("expected a value, but found `{}`", shown(text_.substr(at_, 1))));
    if (word == "true" || word == "True") return Value(true);
    if (word == "false" || word == "False") return Value(false);
    if (word == "null" || word == "None" || word == "undefined" || word == "nil") return {};
    if (word == "..." || word == "Ellipsis" || word == "\xE2\x80\xA6") {
      refuse("`...` marks omitted data");
    }
    if ((word[0] >= '0' && word[0] <= '9') || word[0] == '-' || word[0] == '+') return number(word);
    const char next = at_ < text_.size() ? text_[at_] : ' ';
    // b'a' and u'a' of Python.
    if (word.size() <= 2 && (next == '\'' || next == '"')) return Value(quoted());
    if (next == '(') {
      Value::List arguments = items(')', depth);
      if (arguments.size() == 1) return std::move(arguments.front());
      if (arguments.empty()) return Value(std::move(arguments));
      refuse(fmt::format("`{}` is not a value that a history can contain", shown(word, 60)));
    }
    skip_blank();
    const bool is_key = at_ < text_.size() && text_[at_] == ':';
    const bool is_no_number = word == "NaN" || word == "nan" || word == "Infinity" || word == "inf";
    if (!is_key && !is_no_number) refuse(fmt::format("`{}` is not a valid value", shown(word, 60)));
    return Value(word);
  }

  Value number(std::string_view word) const {
    if (word.starts_with('+')) word.remove_prefix(1);
    try {
      return parse_json(word);
    } catch (const JsonError&) {
      refuse(fmt::format("`{}` is not a valid number", shown(word, 60)));
    }
  }

  std::string_view text_;
  std::size_t at_ = 0;
};

}  // namespace

Value read_loose_json(std::string_view text, std::size_t& end) {
  LooseJson reader(text);
  Value value = reader.value(0);
  end = reader.at();
  return value;
}

}  // namespace faultrig
