// Small helpers for reading text files: lines, words and file name extensions.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string_view>

namespace faultrig {

inline bool is_ascii_digit(char c) { return c >= '0' && c <= '9'; }
inline bool is_ascii_letter(char c) { return (c | 0x20) >= 'a' && (c | 0x20) <= 'z'; }

// Trims spaces, tabs and carriage returns from both ends.
inline std::string_view without_blanks(std::string_view text) {
  const std::size_t begin = text.find_first_not_of(" \t\r");
  if (begin == std::string_view::npos) return {};
  return text.substr(begin, text.find_last_not_of(" \t\r") - begin + 1);
}

// Removes the first word from `text` and returns it.
inline std::string_view take_word(std::string_view& text) {
  text = without_blanks(text);
  const std::size_t end = std::min(text.find_first_of(" \t"), text.size());
  const std::string_view word = text.substr(0, end);
  text.remove_prefix(end);
  return word;
}

// Removes the first line from `text` and returns it without its newline. `is_whole` is set to
// whether it had one.
inline std::string_view take_line(std::string_view& text, bool& is_whole) {
  const std::size_t end = text.find('\n');
  is_whole = end != std::string_view::npos;
  const std::string_view line = text.substr(0, end);
  text.remove_prefix(is_whole ? end + 1 : text.size());
  return line;
}

// Returns whether `name` has the extension `ending`, ignoring case, since some systems write
// capitals. `ending` must be in lower case, as in ".toml".
constexpr bool has_file_ending(std::string_view name, std::string_view ending) {
  if (name.size() < ending.size()) return false;
  name.remove_prefix(name.size() - ending.size());
  for (std::size_t i = 0; i < ending.size(); ++i) {
    const bool is_capital = name[i] >= 'A' && name[i] <= 'Z';
    if ((is_capital ? name[i] - 'A' + 'a' : name[i]) != ending[i]) return false;
  }
  return true;
}

}  // namespace faultrig
