#include "checkers/history/excerpt.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "checkers/history/edn.hpp"
#include "checkers/history/event.hpp"
#include "checkers/history/foreign_words.hpp"
#include "checkers/history/jepsen_log.hpp"
#include "checkers/history/text_lines.hpp"

namespace faultrig {
namespace {

constexpr std::string_view earlier = "earlier";  // the process that wrote before the excerpt

const Value& part(const Value& map, std::string_view name) {
  static const Value nothing;
  const Value* const field = map.find(name);
  return field == nullptr ? nothing : *field;
}

std::string word_in(const Value& map, std::string_view name) {
  const Value& word = part(map, name);
  return word.is_string() ? word.as_string() : "";
}

Value with(const Value& event, std::string_view type, Value value) {
  Value::Map fields;
  for (const auto& [name, field] : event.as_map()) {
    if (name == "type" || name == "value" || name == "index" || name == "error") continue;
    fields.emplace_back(name, field);
  }
  fields.emplace_back("type", Value(type));
  fields.emplace_back("value", std::move(value));
  return Value(std::move(fields));
}

Value renamed(const Value& event, std::string_view f, std::string_view process) {
  Value::Map fields;
  for (const auto& [name, field] : event.as_map()) {
    if (name != "f" && name != "process") fields.emplace_back(name, field);
  }
  fields.emplace_back("f", Value(f));
  fields.emplace_back("process", Value(process));
  return Value(std::move(fields));
}

class Excerpt {
 public:
  explicit Excerpt(const std::vector<FoundMap>& events) : events_(events) {}

  // The questions that are missing; none when this is no excerpt.
  std::vector<FoundMap> beginning() {
    const bool asks = std::any_of(events_.begin(), events_.end(), [](const FoundMap& one) {
      return word_in(one.map, "type") == "invoke";
    });
    if (!asks) return {};
    std::set<Value> known;  // processes
    std::vector<FoundMap> questions;
    for (const FoundMap& one : events_) {
      const Value& process = part(one.map, "process");
      const auto type = event_type_from(word_in(one.map, "type"));
      if (!type || process.is_nil() || word_in(one.map, "process") == "nemesis") continue;
      if (is_transaction(part(one.map, "value"))) return {};
      if (!known.insert(process).second || *type == EventType::invoke) {
        if (known.size() == 1 && questions.empty()) return {};
        continue;
      }
      questions.push_back(
          {with(one.map, "invoke", asked(one.map)), events_.front().line, false, false, false});
    }
    std::vector<FoundMap> all = states();
    all.insert(all.end(), questions.begin(), questions.end());
    return all;
  }

 private:
  // Whether values are keyed, as [key value]. Other reads then ask for [key nil].
  bool is_keyed() const {
    return std::any_of(events_.begin(), events_.end(), [](const FoundMap& one) {
      const Value& value = part(one.map, "value");
      return word_in(one.map, "type") == "invoke" && word_in(one.map, "f") == "read" &&
             value.is_list() && value.as_list().size() == 2 && value.as_list()[1].is_nil();
    });
  }

  Value asked(const Value& answer) const {
    const Value& value = part(answer, "value");
    if (word_in(answer, "f") != "read") return value;
    const bool has_key = is_keyed() && value.is_list() && value.as_list().size() == 2;
    return has_key ? Value::list({value.as_list()[0], Value()}) : Value();
  }

  // What registers held before, as writes.
  std::vector<FoundMap> states() const {
    const bool keyed = is_keyed();
    std::map<Value, std::set<Value>> written;
    std::set<Value> settled;  // keys
    std::vector<FoundMap> writes;
    for (const FoundMap& one : events_) {
      const std::string f = word_in(one.map, "f");
      if (f != "read" && f != "write" && f != "cas" && word_in(one.map, "process") != "nemesis") {
        return {};
      }
      Value key = part(one.map, "key"), value = part(one.map, "value");
      if (keyed && value.is_list() && value.as_list().size() == 2) {
        key = value.as_list()[0];
        value = Value(value.as_list()[1]);
      }
      if (f == "cas" && value.is_list() && !value.as_list().empty()) {
        value = Value(value.as_list().back());
      }
      if (f != "read") {
        written[key].insert(value);
        continue;
      }
      const bool tells = word_in(one.map, "type") == "ok" && !value.is_nil();
      if (!tells || written[key].contains(value) || !settled.insert(key).second) continue;
      for (const std::string_view type : {"invoke", "ok"}) {
        const Value write = with(one.map, type, part(one.map, "value"));
        writes.push_back(
            {renamed(write, "write", earlier), events_.front().line, false, false, false});
      }
    }
    return writes;
  }

  const std::vector<FoundMap>& events_;
};

}  // namespace

bool complete_excerpt(std::vector<FoundMap>& events, const std::string& source,
                      std::vector<std::string>& warnings) {
  std::vector<FoundMap> beginning = Excerpt(events).beginning();
  if (beginning.empty()) return false;
  const Value* const first_time = events.front().map.find("time");
  for (FoundMap& one : beginning) {
    Value::Map fields;
    for (const auto& [name, field] : one.map.as_map()) {
      if (name != "time") fields.emplace_back(name, field);
    }
    if (first_time != nullptr) fields.emplace_back("time", *first_time);
    one.map = Value(std::move(fields));
  }
  warnings.push_back(fmt::format(
      "{}:{}: the history begins with a completion, so it is treated as an excerpt: its first "
      "reads give the initial state, and missing invocations are assumed to precede it",
      source, events.front().line));
  events.insert(events.begin(), std::make_move_iterator(beginning.begin()),
                std::make_move_iterator(beginning.end()));
  return true;
}

std::vector<FoundMap> maps_of_lines(std::string_view text) {
  std::vector<FoundMap> events;
  bool is_whole = true;
  for (std::int64_t number = 1; !text.empty(); ++number) {
    const auto line = jepsen_line_in(take_line(text, is_whole));
    if (!line) continue;
    Value::Map fields = {{"process", Value(line->process)},
                         {"type", Value(to_string(line->type))},
                         {"f", Value(line->f)}};
    if (line->time) fields.emplace_back("time", Value(line->time->count()));
    try {
      if (auto value = EdnReader(line->rest).next())
        fields.emplace_back("value", std::move(*value));
    } catch (const EdnError&) {
      return {};
    }
    events.push_back({Value(std::move(fields)), number, true, false, false});
  }
  return events;
}

}  // namespace faultrig
