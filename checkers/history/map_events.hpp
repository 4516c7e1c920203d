// Histories that are maps, in JSON or EDN: events with Jepsen's words (foreign_events.hpp), or one
// record an operation with the times of call and return (operation_records.hpp); both in an array,
// one after the other, or as the one list in a map around them.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "checkers/history/foreign_events.hpp"
#include "checkers/history/foreign_fields.hpp"
#include "checkers/history/operation_records.hpp"

namespace faultrig {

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

}  // namespace faultrig
