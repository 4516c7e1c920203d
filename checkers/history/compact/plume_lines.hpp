// Reads Plume's format, `r(key,value,session,transaction)`, into a CompactHistory. It takes only
// integers without blanks or comments, and leaves the rest to imports/session_histories.hpp.
#pragma once

#include <optional>

#include "checkers/history/compact/compact_history.hpp"
#include "checkers/history/compact/text_pieces.hpp"

namespace faultrig {

// Parses a history in Plume's format. Returns nullopt for any other text. Throws ReadingTooLong and
// std::length_error.
std::optional<CompactHistory> read_plume_lines(const TextSource& source);

}  // namespace faultrig
