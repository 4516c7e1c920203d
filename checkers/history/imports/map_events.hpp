// Histories that consist of JSON or EDN maps, and how a text is split into those maps.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "checkers/history/foreign/fields.hpp"
#include "checkers/history/foreign_events.hpp"
#include "checkers/history/imports/operation_records.hpp"

namespace faultrig {

// Builds a history from JSON or EDN maps. Each is a Jepsen-style event (foreign_events.hpp), or a
// record of a whole operation with its call and return times (operation_records.hpp). The maps may
// be in an array, follow each other, or be the only list in an enclosing map.
class MapEvents {
 public:
  explicit MapEvents(const std::string& source, RecordOptions options = {})
      : source_(source), events_(source), records_(source, std::move(options)) {}

  // Adds an event or a record. Throws HistoryError with the line.
  void add(const Value& map, std::int64_t line);
  bool is_empty() const { return events_.is_empty() && records_.is_empty() && calls_.empty(); }
  // Counts a truncated last record of a whole operation as skipped input, since it may be a write
  // that others have seen. Does nothing in a file of events, where the loss only shortens the run.
  void skip_truncated(std::int64_t line);
  // Builds the history; see ForeignEvents::finish.
  History finish(Keyed keyed, bool mends = true);

  // Gives access to the warnings and other metadata. Call it after finish().
  const ForeignEvents& events() const { return events_; }
  void ignore_real_time() { events_.ignore_real_time(); }
  // These return the model, initial value and checker that the records imply; empty if none.
  const std::string& model() const { return records_.model(); }
  const std::string& initial() const { return records_.initial(); }
  const std::string& checker() const { return records_.checker(); }

 private:
  // The call of one of Porcupine's events, until its return arrives.
  struct PendingCall {
    Value::Map record;
    std::int64_t line;
  };
  // Stores a Porcupine call, or joins a return with its call into one operation. Throws
  // HistoryError for a return without a call, or a call whose id is already in flight.
  void add_porcupine_event(const Value& event, bool is_return, std::int64_t line);
  // Adds a Porcupine call and its return as one record; `return_line` is 0 if it never returned.
  void add_pair(PendingCall call, std::int64_t return_line);

  std::string source_;
  FieldReader fields_;
  ForeignEvents events_;
  OperationRecords records_;
  std::map<Value, PendingCall> calls_;  // by id
  std::int64_t porcupine_events_ = 0;
};

// Adds all maps of a JSON text to `events`. If the text ends inside the last map, it skips that
// one, sets `line` to its line and returns true. Throws HistoryError.
bool add_json_maps(std::string_view text, const std::string& source, MapEvents& events,
                   std::int64_t& line);

// Splits a text of JSON maps, in an array or one after the other, into the maps. It only counts
// braces, and leaves the content to the JSON parser. Cost: linear.
class JsonMaps {
 public:
  explicit JsonMaps(std::string_view text) : text_(text) {}

  // Returns the text of the next map, or an empty view at the end. If something else comes next,
  // returns its first character without advancing.
  std::string_view next() {
    skip_between();
    line = line_;
    const std::size_t begin = at_;
    is_whole = true;
    if (at_ == text_.size()) return {};
    if (text_[at_] != '{') return text_.substr(at_, 1);
    is_whole = skip_map();
    return text_.substr(begin, std::min(at_, text_.size()) - begin);
  }

  bool is_whole = true;   // false if the text ends inside the map that next() returned
  std::int64_t line = 1;  // the line on which that map begins

 private:
  // Advances past the white space, commas and square brackets between two maps.
  void skip_between() {
    constexpr std::string_view between = " \t\r\n,[]";
    while (at_ < text_.size() && between.find(text_[at_]) != between.npos) {
      if (text_[at_++] == '\n') ++line_;
    }
  }

  // Advances past a map. Returns false if the text ends first.
  bool skip_map() {
    int depth = 0;
    bool in_string = false;
    for (; at_ < text_.size(); ++at_) {
      const char c = text_[at_];
      if (c == '\n') ++line_;
      if (c == '\\' && in_string) {
        ++at_;
      } else if (c == '"') {
        in_string = !in_string;
      } else if (!in_string && c == '{') {
        ++depth;
      } else if (!in_string && c == '}' && --depth == 0) {
        ++at_;
        return true;
      }
    }
    return false;
  }

  std::string_view text_;
  std::size_t at_ = 0;
  std::int64_t line_ = 1;
};

}  // namespace faultrig
