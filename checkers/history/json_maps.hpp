// Splits a text of JSON maps, in an array or one after the other, into the maps. It only counts
// braces, and leaves the content to the JSON parser. Cost: linear.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>

namespace faultrig {

class JsonMaps {
 public:
  explicit JsonMaps(std::string_view text) : text_(text) {}

  // Empty at the end. `is_whole` is false when the text ends inside it.
  std::string_view next() {
    skip_between();
    line = line_;
    const std::size_t begin = at_;
    is_whole = true;
    if (at_ == text_.size()) return {};
    if (text_[at_] != '{') return text_.substr(at_, 1);
    is_whole = skip_map();
    return text_.substr(begin, std::min(at_, text_.size()) - begin);
  }

  bool is_whole = true;
  std::int64_t line = 1;  // on which the map begins

 private:
  void skip_between() {
    constexpr std::string_view between = " \t\r\n,[]";
    while (at_ < text_.size() && between.find(text_[at_]) != between.npos) {
      if (text_[at_++] == '\n') ++line_;
    }
  }

  // False when the text ends before the map does.
  bool skip_map() {
    int depth = 0;
    bool in_string = false;
    for (; at_ < text_.size(); ++at_) {
      const char c = text_[at_];
      if (c == '\n') ++line_;
      if (c == '\\' && in_string) {
        ++at_;
      } else if (c == '"') {
        in_string = !in_string;
      } else if (!in_string && c == '{') {
        ++depth;
      } else if (!in_string && c == '}' && --depth == 0) {
        ++at_;
        return true;
      }
    }
    return false;
  }

  std::string_view text_;
  std::size_t at_ = 0;
  std::int64_t line_ = 1;
};

}  // namespace faultrig
