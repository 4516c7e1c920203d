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

// Histories that are maps, in JSON or EDN: events with Jepsen's words (foreign_events.hpp), or one
// record an operation with the times of call and return (operation_records.hpp); both in an array,
// one after the other, or as the one list in a map around them.

class MapEvents {
 public:
  explicit MapEvents(const std::string& source, RecordOptions options = {})
      : source_(source), events_(source), records_(source, std::move(options)) {}

  // Throws HistoryError with the line.
  void add(const Value& map, std::int64_t line);
  bool is_empty() const { return events_.is_empty() && records_.is_empty() && calls_.empty(); }
  // The text ends inside a map. Without its last event a history is that of a shorter run, but a
  // record may be a write that others have seen.
  void skip_truncated(std::int64_t line);
  // As ForeignEvents::finish.
  History finish(Keyed keyed, bool mends = true);

  // After finish().
  const ForeignEvents& events() const { return events_; }
  void ignore_real_time() { events_.ignore_real_time(); }
  // What the records say of themselves: a model, an initial value; empty for none.
  const std::string& model() const { return records_.model(); }
  const std::string& initial() const { return records_.initial(); }
  const std::string& checker() const { return records_.checker(); }

 private:
  // The call of one of Porcupine's events, until its return arrives.
  struct PendingCall {
    Value::Map record;
    std::int64_t line;
  };
  void add_porcupine_event(const Value& event, bool is_return, std::int64_t line);
  void add_pair(PendingCall call, std::int64_t return_line);

  std::string source_;
  FieldReader fields_;
  ForeignEvents events_;
  OperationRecords records_;
  std::map<Value, PendingCall> calls_;  // by id
  std::int64_t porcupine_events_ = 0;
};

// Feeds the maps of a text of JSON. True when the text ends inside the last one, which is left out;
// `line` is then where. Throws HistoryError.
bool add_json_maps(std::string_view text, const std::string& source, MapEvents& events,
                   std::int64_t& line);

// Splits a text of JSON maps, in an array or one after the other, into the maps. It only counts
// braces, and leaves the content to the JSON parser. Cost: linear.

class JsonMaps {
 public:
  explicit JsonMaps(std::string_view text) : text_(text) {}

  // Empty at the end. `is_whole` is false when the text ends inside it.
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

  bool is_whole = true;
  std::int64_t line = 1;  // on which the map begins

 private:
  void skip_between() {
    constexpr std::string_view between = " \t\r\n,[]";
    while (at_ < text_.size() && between.find(text_[at_]) != between.npos) {
      if (text_[at_++] == '\n') ++line_;
    }
  }

  // False when the text ends before the map does.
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
