#include "live/clients/redis_words.hpp"

#include <algorithm>
#include <charconv>
#include <stdexcept>

namespace faultrig::live {
namespace {

constexpr std::string_view word_separators = " \t\r\n";

// `rest` begins after a backslash in double quotes, and is not empty.
char take_escaped_character(std::string_view& rest) {
  if (unsigned char byte = 0;
      rest.size() > 2 && rest[0] == 'x' &&
      std::from_chars(rest.data() + 1, rest.data() + 3, byte, 16).ptr == rest.data() + 3) {
    rest.remove_prefix(3);
    return static_cast<char>(byte);
  }
  constexpr std::string_view letters = "nrtba", meanings = "\n\r\t\b\a";
  const char letter = rest.front();
  rest.remove_prefix(1);
  const std::size_t known = letters.find(letter);
  return known == std::string_view::npos ? letter : meanings[known];
}

std::string take_quoted_word(std::string_view& rest) {
  const char quote = rest.front();
  rest.remove_prefix(1);
  std::string word;
  while (!rest.starts_with(quote)) {
    if (rest.empty()) throw std::invalid_argument("a quote is not closed");
    const char c = rest.front();
    rest.remove_prefix(1);
    const bool escapes = c == '\\' && !rest.empty() && (quote == '"' || rest.front() == quote);
    word += escapes ? take_escaped_character(rest) : c;
  }
  rest.remove_prefix(1);
  if (!rest.empty() && word_separators.find(rest.front()) == std::string_view::npos) {
    throw std::invalid_argument("a closing quote must be followed by a space");
  }
  return word;
}

// The length of the JSON with which the text begins; 0 if there is none. Hash tags such as {user}
// and ranges such as [a also begin with a bracket.
std::size_t leading_json_length(std::string_view text) {
  const std::size_t first = text.find_first_not_of("{[ ");
  if (first == 0 || first == std::string_view::npos || text[first] != '"') return 0;
  int depth = 0;
  bool is_quoted = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (is_quoted && c == '\\') ++at;
    if (c == '"') is_quoted = !is_quoted;
    if (is_quoted) continue;
    if (c == '{' || c == '[') ++depth;
    if ((c == '}' || c == ']') && --depth == 0) return at + 1;
  }
  return 0;
}

}  // namespace

std::vector<std::string> redis_words(std::string_view command) {
  std::vector<std::string> words;
  while (true) {
    command.remove_prefix(std::min(command.find_first_not_of(word_separators), command.size()));
    if (command.empty()) return words;
    if (command.front() == '"' || command.front() == '\'') {
      words.push_back(take_quoted_word(command));
      continue;
    }
    const std::size_t end = command.find_first_of(word_separators, leading_json_length(command));
    command.remove_prefix(words.emplace_back(command.substr(0, end)).size());
  }
}

}  // namespace faultrig::live
