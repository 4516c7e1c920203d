// Reads Jepsen's and Maelstrom's histories in EDN, JSON or an old log into a CompactHistory.
//
// The general reader (foreign_events.hpp) keeps every event until it has seen the whole file,
// because it may have to reorder, rename or repair them. A regular history needs none of that, so
// its events go straight into the operations. Regular means that:
//   - every event has a type, an f and a process, which is a number or the nemesis;
//   - all events or none have an index, and indices increase; the same holds for times;
//   - invocations and completions alternate, and a process stops after an unknown outcome;
//   - all invocations or none are pairs of a key and a value;
//   - other fields do not change what happened.
// The result is then the general reader's, which a property test checks. Cost: one pass.
#pragma once

#include <optional>
#include <string>

#include "checkers/history/compact/compact_history.hpp"
#include "checkers/history/compact/event_scanner.hpp"
#include "checkers/history/compact/text_pieces.hpp"

namespace faultrig {

// Parses a regular history in one pass. Returns nullopt if the text is not one; the general reader
// then reports any error. `name` names the text in warnings. Throws ReadingTooLong and
// std::length_error.
std::optional<CompactHistory> read_regular_events(const TextSource& source, EventSyntax syntax,
                                                  const std::string& name, Keyed keyed);

}  // namespace faultrig
