// What the single words of EDN mean: numbers, characters, escapes in strings.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "checkers/history/value.hpp"

namespace faultrig {

// `12`, `-3N`, `0.1M`, `1e9`, `1/3`, `0x1F`; nothing when the word is no number.
std::optional<Value> edn_number(std::string_view word);

// A character without its backslash: `a`, `newline`, `u0041`.
std::string edn_character(std::string_view name);

// Appends what the escape at the beginning of `text` stands for (`text` begins behind the
// backslash, and is not empty). Returns its length; 0 when it is no such.
std::size_t append_edn_escape(std::string_view text, std::string& out);

}  // namespace faultrig
