#include "checkers/history/event_line.hpp"

#include <cstdint>

#include "checkers/history/short_text.hpp"
#include "checkers/history/text/plain_scanner.hpp"

namespace faultrig {
namespace {

// Like the scanner: false as soon as the text is not plain.
class EventScanner : PlainScanner {
 public:
  using PlainScanner::PlainScanner;

  bool event(Event& event) {
    event.key.reset();
    event.value = Value();
    event.error.reset();
    event.node.clear();
    unsigned seen = 0;
    if (!take('{') || !beginning_as_we_write_it(event, seen)) return false;
    skip_space();
    while (seen == 0 || take(',')) {
      skip_space();
      if (!field(event, seen)) return false;
      skip_space();
    }
    return take('}') && is_at_end() && (seen & needed) == needed;
  }

 private:
  // Fields as a set of bits. An event has all of the first five.
  static constexpr unsigned index = 1, time = 2, type = 4, process = 8, f = 16;
  static constexpr unsigned key = 32, value = 64, error = 128, node = 256;
  static constexpr unsigned needed = index | time | type | process | f;

  // The fields that stand in the order and spelling of to_json_line need not be looked up, which
  // halves the time. It stops before the first that does not.
  bool beginning_as_we_write_it(Event& event, unsigned& seen) {
    std::int64_t number = 0;
    if (!take_text("\"index\":")) return true;
    seen = index;
    skip_space();
    if (!integer(event.index)) return false;
    if (!take_text(",\"time\":")) return true;
    seen |= time;
    skip_space();
    if (!integer(number)) return false;
    event.time = Time(number);
    const bool is_invocation = take_text(R"(,"type":"invoke","process":)");
    if (!is_invocation && !take_text(R"(,"type":"ok","process":)")) return true;
    event.type = is_invocation ? EventType::invoke : EventType::ok;
    seen |= type | process;
    skip_space();
    if (!integer(event.process)) return false;
    if (!take_text(",\"f\":")) return true;
    seen |= f;
    skip_space();
    if (!content(event, f)) return false;
    if (!take_text(",\"value\":")) return true;
    seen |= value;
    skip_space();
    return any(event.value);
  }

  static unsigned field_named(std::string_view name) {
    if (name.empty()) return 0;
    switch (name[0]) {
      case 'i':
        return is_same_text(name, "index") ? index : 0;
      case 't':
        return is_same_text(name, "time") ? time : is_same_text(name, "type") ? type : 0;
      case 'p':
        return is_same_text(name, "process") ? process : 0;
      case 'f':
        return name == "f" ? f : 0;
      case 'k':
        return name == "key" ? key : 0;
      case 'v':
        return is_same_text(name, "value") ? value : 0;
      case 'e':
        return name == "error" ? error : 0;
      case 'n':
        return is_same_text(name, "node") ? node : 0;
      default:
        return 0;
    }
  }

  bool field(Event& event, unsigned& seen) {
    std::string_view name;
    if (!string(name)) return false;
    const unsigned which = field_named(name);
    // A field that is there twice is left to the JSON reader, which knows the one that counts.
    if (which == 0 || (seen & which) != 0) return false;
    seen |= which;
    skip_space();
    if (!take(':')) return false;
    skip_space();
    return content(event, which);
  }

  bool content(Event& event, unsigned which) {
    std::string_view text;
    std::int64_t number = 0;
    switch (which) {
      case index:
        return integer(event.index);
      case time:
        return integer(number) && (event.time = Time(number), true);
      case process:
        return integer(event.process);
      case type:
        return string(text) && type_from(text, event.type);
      case f:
        return string(text) && (is_same_text(event.f, text) || (event.f.assign(text), true));
      case node:
        return string(text) && (event.node.assign(text), true);
      case error:
        return string(text) && (event.error.emplace(text), true);
      // A key of null is no key: rare enough for the JSON reader.
      case key:
        return any(event.key.emplace()) && !event.key->is_nil();
      case value:
        return any(event.value);
      default:
        return false;
    }
  }

  static bool type_from(std::string_view word, EventType& type) {
    const auto found = event_type_from(word);
    if (found) type = *found;
    return found.has_value();
  }
};

}  // namespace

bool read_plain_event(std::string_view line, Event& event) {
  if (line.ends_with('\r')) line.remove_suffix(1);
  return EventScanner(line).event(event);
}

}  // namespace faultrig
