#include "checkers/history/imports/map_events.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/history/imports/etcd_report.hpp"
#include "checkers/history/json.hpp"
#include "checkers/history/short_text.hpp"

namespace faultrig {
namespace {

bool are_maps(const Value& list) {
  return list.is_list() && !list.as_list().empty() &&
         std::all_of(list.as_list().begin(), list.as_list().end(),
                     [](const Value& one) { return one.is_map(); });
}

// {"meta": {...}, "history": [{...}, {...}]}: the one list of maps in a map that is no event
// itself.
const Value::List* list_around(const Value& map) {
  for (const std::string_view name : {"type", "f", "op", "process", "client"}) {
    if (map.find(name) != nullptr) return nullptr;
  }
  for (const std::string_view name : {"history", "events", "operations", "ops"}) {
    const Value* field = map.find(name);
    if (field != nullptr && field->is_list()) return &field->as_list();
  }
  const Value::List* found = nullptr;
  for (const auto& [name, field] : map.as_map()) {
    if (!are_maps(field)) continue;
    if (found != nullptr) return nullptr;
    found = &field.as_list();
  }
  return found;
}

// Porcupine's Event is {ClientId, Kind, Value, Id}, and its Kind is true for a return. Returns
// nothing for any other map.
std::optional<bool> porcupine_kind(const Value& map) {
  const Value* kind = map.find("Kind");
  if (kind == nullptr) kind = map.find("kind");
  if (kind == nullptr || find_loosely(map, {"id"}) == nullptr) return std::nullopt;
  const bool is_event = std::ranges::all_of(map.as_map(), [](const Value::Field& field) {
    const std::string name = loosely_spelled(field.first);
    return name == "kind" || name == "id" || name == "value" || name == "clientid" ||
           name == "metadata";
  });
  if (!is_event) return std::nullopt;
  if (*kind == Value(true) || *kind == Value(1)) return true;
  if (*kind == Value(false) || *kind == Value(0)) return false;
  if (!kind->is_string() || kind->as_string() == "invoke") return std::nullopt;
  const std::string word = loosely_spelled(kind->as_string());
  if (word == "returnevent" || word == "callevent") return word == "returnevent";
  return std::nullopt;
}

}  // namespace

// A call and its return become one record, whose times are their positions in the file.
void MapEvents::add_porcupine_event(const Value& event, bool is_return, std::int64_t line) {
  const auto field = [&](std::string_view name) {
    const Value* found = find_loosely(event, {name});
    return found == nullptr ? Value() : *found;
  };
  const Value id = field("id");
  const auto call = calls_.find(id);
  if (is_return == (call == calls_.end())) {
    throw HistoryError(source_, line,
                       is_return
                           ? fmt::format("the return with Id {} has no call", id.to_string())
                           : fmt::format("a call with Id {} is already in flight", id.to_string()));
  }
  const Value position(++porcupine_events_);
  if (!is_return) {
    Value::Map record = {
        {"client", field("clientid")}, {"input", field("value")}, {"start", position}};
    calls_.emplace(id, PendingCall{std::move(record), line});
    return;
  }
  call->second.record.insert(call->second.record.end(),
                             {{"output", field("value")}, {"end", position}});
  add_pair(std::move(calls_.extract(call).mapped()), line);
}

void MapEvents::add_pair(PendingCall call, std::int64_t return_line) {
  const Value record(std::move(call.record));
  records_.add_untimed(record, fields_.read(record), call.line, return_line);
}

void MapEvents::add(const Value& map, std::int64_t line) {
  if (!map.is_map()) {
    throw HistoryError(source_, line, "an event must be a map with type, f, process and value");
  }
  if (is_etcd_watch(map)) return records_.add_etcd_watch(map, line);
  if (const auto is_return = porcupine_kind(map)) return add_porcupine_event(map, *is_return, line);
  if (const Value::List* list = is_empty() ? list_around(map) : nullptr) {
    for (const Value& one : *list) add(one, line);
    return;
  }
  const ToldFields told = fields_.read(map);
  switch (told.shape) {
    case ToldFields::Shape::record:
      return records_.add(map, told, line);
    case ToldFields::Shape::event:
      return events_.add_told(told, line);
    case ToldFields::Shape::neither:
      if (!told.odd_time.empty()) {
        throw HistoryError(source_, line, cannot_read_time(told.odd_time));
      }
      throw HistoryError(source_, line,
                         "expected either an event with type invoke, ok, fail or info, or an "
                         "operation record with start and end times");
  }
}

void MapEvents::skip_truncated(std::int64_t line) {
  if (records_.is_empty() || porcupine_events_ > 0) return;
  events_.skipped().add("a truncated record", line, SkippedInput::Risk::explains_anomaly);
}

History MapEvents::finish(Keyed keyed, bool mends) {
  for (auto& [id, call] : std::exchange(calls_, {})) add_pair(std::move(call), 0);
  records_.feed(events_);
  return events_.finish(keyed, mends);
}

bool add_json_maps(std::string_view text, const std::string& source, MapEvents& events,
                   std::int64_t& line) {
  JsonMaps maps(text);
  while (true) {
    const std::string_view map = maps.next();
    line = maps.line;
    if (map.empty()) return false;
    if (!maps.is_whole && events.is_empty()) {
      throw HistoryError(source, line, "the text ends inside its first map");
    }
    if (!maps.is_whole) return true;
    try {
      events.add(parse_json(map), line);
    } catch (const JsonError& error) {
      const auto newlines =
          std::count(map.begin(), map.begin() + std::min(error.byte, map.size()), '\n');
      throw HistoryError(source, line + newlines, fmt::format("not JSON: {}", error.what()));
    }
  }
}

}  // namespace faultrig
