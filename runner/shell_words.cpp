#include "runner/shell_words.hpp"

#include <algorithm>
#include <cctype>
#include <string_view>

#include "checkers/strings.hpp"

namespace faultrig {
namespace {

bool is_plain(unsigned char letter) {
  return std::isalnum(letter) != 0 ||
         std::string_view("-_./,@:+=").find(static_cast<char>(letter)) != std::string_view::npos;
}

}  // namespace

std::string shell_word(const std::string& word, bool always) {
  if (!always && !word.empty() && std::ranges::all_of(word, is_plain)) return word;
  return "'" + strings::replace_all(word, "'", "'\\''") + "'";
}

}  // namespace faultrig
