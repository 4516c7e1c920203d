// A line of a program's output as a terminal shows it, which is what people write patterns for:
// without carriage returns at its end, byte order marks, and the escape sequences of ECMA-48, such
// as colors and hyperlinks. Cost: linear; a line without marks and escapes is not copied.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

namespace faultrig {

// The length of the escape sequence with which `text` begins.
inline std::size_t escape_sequence_length(std::string_view text) {
  if (text.starts_with("\x1B]")) {  // a command, which ends with a bell or another sequence
    const std::size_t end = text.find_first_of("\a\x1B", 2);
    return end == std::string_view::npos ? 2 : end + (text[end] == '\a' ? 1 : 0);
  }
  const bool has_parameters = text.starts_with("\x1B[");
  const char last_inner = has_parameters ? '?' : '/';
  std::size_t length = has_parameters ? 2 : 1;
  while (length < text.size() && text[length] >= ' ' && text[length] <= last_inner) ++length;
  return std::min(length + 1, text.size());
}

// Strips escape sequences, byte order marks and trailing carriage returns. The result points into
// `line` or `storage`.
inline std::string_view plain_log_line(std::string_view line, std::string& storage) {
  constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";
  if (line.find('\x1B') != std::string_view::npos ||
      line.find(byte_order_mark) != std::string_view::npos) {
    storage.clear();
    while (!line.empty()) {
      if (line.front() == '\x1B') {
        line.remove_prefix(escape_sequence_length(line));
      } else if (line.starts_with(byte_order_mark)) {
        line.remove_prefix(byte_order_mark.size());
      } else {
        storage += line.front();
        line.remove_prefix(1);
      }
    }
    line = storage;
  }
  while (line.ends_with('\r')) line.remove_suffix(1);
  return line;
}

}  // namespace faultrig
