// Parses single EDN tokens: numbers, characters, and escapes in strings.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "checkers/history/value.hpp"

namespace faultrig {

// Parses a number like `12`, `-3N`, `0.1M`, `1e9`, `1/3` or `0x1F`. Returns nullopt for any other
// token.
std::optional<Value> edn_number(std::string_view word);

// Decodes a character literal, given without its backslash: `a`, `newline`, `u0041`.
std::string edn_character(std::string_view name);

// Decodes one escape and appends it to `out`. `text` starts after the backslash and must not be
// empty. Returns the number of bytes consumed, or 0 if the escape is invalid.
std::size_t append_edn_escape(std::string_view text, std::string& out);

}  // namespace faultrig
