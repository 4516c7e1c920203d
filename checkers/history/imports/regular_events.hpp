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

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "checkers/history/any_history.hpp"
#include "checkers/history/event.hpp"

namespace faultrig {

// Splits a text of EDN or JSON into its events, and reads the plain ones without building a map.
//
// A plain event has only Jepsen's fields, and its values are integers, ASCII text without escapes,
// keywords, booleans, nil and lists of these. Any other event is parsed by edn.hpp or json.hpp.
// Cost: linear.

enum class EventSyntax : std::uint8_t { edn, json };

struct ScannedEvent {
  static constexpr std::int64_t absent = -1;

  Event event;  // its index and time may be `absent`
  bool is_nemesis = false;
  std::int64_t line = 1;
  Value map;  // of an event that is not plain; `event` and `is_nemesis` are then meaningless
};

class JepsenEventScanner {
 public:
  enum class Found : std::uint8_t { plain_event, map, end, something_else };

  JepsenEventScanner(std::string_view text, EventSyntax syntax);

  // Throws EdnError or JsonError.
  Found next(ScannedEvent& scanned);

 private:
  enum class Field : std::uint8_t { type, f, process, value, time, index, key, node };
  // What stood between the previous value and a field's value, such as `, :time `.
  struct FieldPrefix {
    std::string_view text;
    Field field = Field::type;
  };

  bool plain_event(ScannedEvent& scanned);
  bool field_name(bool is_first, Field& field);
  bool field(Field which, ScannedEvent& scanned);
  Found any_map(ScannedEvent& scanned);

  // Each of these returns false if the text is not plain, and may have consumed some of it.
  bool value(Value& out, int depth);
  bool list(Value& out, int depth);
  bool integer(std::int64_t& out);
  bool natural(std::int64_t& out) { return integer(out) && out >= 0; }
  bool quoted(std::string_view& out);
  bool keyword(std::string_view& out);
  bool word(std::string_view& out) { return is_edn_ && *at_ == ':' ? keyword(out) : quoted(out); }
  bool literal(std::string_view expected);
  bool take(char expected);
  // Skips blanks, and returns false at the end of the text.
  bool skip_blanks() { return (at_ != end_ && *at_ > ',') || skip_any_blanks(); }
  bool skip_any_blanks();
  bool ends_token() const;
  // Short texts such as "append" repeat, and share their memory.
  const Value& text_value(std::string_view text, bool is_keyword);

  const char* at_;
  const char* const end_;
  const bool is_edn_;
  char closing_ = 0;  // of the EDN list around the events
  std::int64_t line_ = 1;
  // The previous event's fields, which the next probably repeats, and a spare for the closing
  // brace.
  std::array<FieldPrefix, 9> layout_;
  Value::List items_;  // of the lists that are open, one after the other
  std::array<Value, 64> recent_texts_;
};

// Returns false and leaves `result` unchanged if the text is not a regular history. It reports no
// errors; that is left to the general reader.
bool read_regular_events(std::string_view text, EventSyntax syntax, const std::string& source,
                         Keyed keyed, AnyHistory& result);

}  // namespace faultrig
