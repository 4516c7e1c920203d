// Splits a command line into arguments, for targets that are commands and for compose files.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace faultrig::live {

// Splits as a shell does ('a b', "a b", a\ b), but expands no variables. Returns nothing if a quote
// is not closed.
inline std::optional<std::vector<std::string>> split_command(std::string_view text) {
  std::vector<std::string> words;
  bool is_within = false;
  char quote = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    const bool is_space = c == ' ' || c == '\t' || c == '\n' || c == '\r';
    if (quote == 0 && is_space) {
      is_within = false;
      continue;
    }
    if (!is_within) words.emplace_back();
    is_within = true;
    const bool is_escaped = c == '\\' && quote != '\'' && i + 1 < text.size();
    if (quote == 0 && (c == '\'' || c == '"')) {
      quote = c;
    } else if (quote != 0 && c == quote) {
      quote = 0;
    } else if (is_escaped && (quote == 0 || text[i + 1] == '"' || text[i + 1] == '\\')) {
      words.back() += text[++i];
    } else {
      words.back() += c;
    }
  }
  if (quote != 0) return std::nullopt;
  return words;
}

}  // namespace faultrig::live
