// Splits a piece of text into Jepsen's events, without building a map for each.
//
// A plain event has Jepsen's fields, whose values are integers, ASCII text without escapes,
// keywords, booleans, nil and lists of these. It may have other fields that do not change what
// happened; their values are validated and skipped. Any other event is parsed by edn.hpp or
// json.hpp and interpreted by foreign/fields.hpp. Cost: linear.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/compact/compact_values.hpp"
#include "checkers/history/event.hpp"

namespace faultrig {

// `log` is the console log of early versions of Jepsen (log_readers.hpp). Its events must be plain.
enum class EventSyntax : std::uint8_t { edn, json, log };

struct ScannedEvent {
  static constexpr std::int64_t absent = -1;

  std::int64_t index = absent, time = absent;
  std::int64_t line = 0;  // counts from 0 in the piece
  ValueCell process, f, key, value, node, error;
  EventType type = EventType::invoke;
  bool is_nemesis = false;
  bool is_final = false;
  char bracket = 0;  // nonzero if this is not an event but a bracket of the enclosing list
};

// A field that was ignored.
struct SkippedField {
  std::string name;
  bool is_unknown = false;  // foreign/vocabulary.hpp does not know the name
  Value first;              // its first value; nil if it has none
  Value other;              // the first value that differs from that one, or nil
};

// The result of scanning one piece of the text. The events' cells refer to `values`.
struct ScannedPiece {
  CompactValues values;
  std::vector<ScannedEvent> events;
  std::vector<SkippedField> skipped;
  std::int64_t lines = 0;  // the number of newlines in the part that was parsed
};

// Parses events into `result`, up to the first thing that is not a complete event, and returns the
// number of bytes consumed. The piece must be padded (text_pieces.hpp).
std::size_t scan_events(std::string_view piece, EventSyntax syntax, ScannedPiece& result);

}  // namespace faultrig
