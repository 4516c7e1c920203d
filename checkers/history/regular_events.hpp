// The fast path for Jepsen's and Maelstrom's histories in EDN or JSON.
//
// The general reader (foreign_events.hpp) keeps every event until it has seen the whole file,
// because it may have to reorder, rename or repair them. A regular history needs none of that, so
// its events go straight into the operations. Regular means that:
//   - every event has a type, an f and a process, which is a number or the nemesis;
//   - all events or none have an index, and indices increase; the same holds for times;
//   - invocations and completions alternate, and a process stops after an unknown outcome;
//   - all invocations or none are pairs of a key and a value;
//   - other fields are known not to change what happened.
// The result is then the general reader's, which a property test checks. Cost: one pass.
#pragma once

#include <string>
#include <string_view>

#include "checkers/history/any_history.hpp"
#include "checkers/history/event_scanner.hpp"

namespace faultrig {

// Returns false and leaves `result` unchanged if the text is not a regular history. It reports no
// errors; that is left to the general reader.
bool read_regular_events(std::string_view text, EventSyntax syntax, const std::string& source,
                         Keyed keyed, AnyHistory& result);

}  // namespace faultrig
