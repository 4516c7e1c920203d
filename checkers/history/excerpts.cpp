#include "checkers/history/excerpts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>
#include <iterator>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "checkers/history/foreign_words.hpp"

namespace faultrig {
namespace {

bool is_read(const Event& event) { return event.f == "read" || event.f == "get"; }

bool has_only(const std::vector<ForeignEvent>& events,
              std::initializer_list<std::string_view> words) {
  return std::all_of(events.begin(), events.end(), [&](const ForeignEvent& told) {
    return std::find(words.begin(), words.end(), told.event.f) != words.end();
  });
}

// What is missing of a write whose completion does not repeat its value, nobody can say.
bool can_be_completed(const Event& event) {
  return !event.f.empty() && (!is_blind_write(event.f) || !event.value.is_nil());
}

ForeignEvent invocation_for(const ForeignEvent& completion, const ForeignEvent& first) {
  ForeignEvent invocation = completion;
  invocation.event.type = EventType::invoke;
  invocation.event.time = first.event.time;
  invocation.event.error.reset();
  if (is_read(invocation.event)) {
    const Value& value = completion.event.value;
    // [key nil] of a read that was answered with [key value].
    const bool may_be_keyed = value.is_list() && value.as_list().size() == 2;
    invocation.event.value = may_be_keyed ? Value::list({value.as_list()[0], Value()}) : Value();
  }
  return invocation;
}

}  // namespace

bool complete_excerpt(std::vector<ForeignEvent>& events, const std::string& source,
                      std::vector<std::string>& warnings) {
  // In a history that begins with a question, an answer without one is a mistake.
  if (events.empty() || events.front().event.type == EventType::invoke) return false;
  std::unordered_set<ProcessId> seen;
  std::vector<ForeignEvent> missing;
  bool has_invocation = false;
  for (const ForeignEvent& told : events) {
    const bool is_first = seen.insert(told.event.process).second;
    has_invocation = has_invocation || told.event.type == EventType::invoke;
    if (!is_first || told.event.type == EventType::invoke) continue;
    if (!can_be_completed(told.event)) return false;
    missing.push_back(invocation_for(told, events.front()));
  }
  if (missing.empty() || !has_invocation) return false;
  warnings.push_back(
      fmt::format("{}:{}: this completion has no invocation, so the history is treated as an "
                  "excerpt that begins in the middle",
                  source, missing.front().line));
  events.insert(events.begin(), std::make_move_iterator(missing.begin()),
                std::make_move_iterator(missing.end()));
  return true;
}

bool add_what_was_there(std::vector<ForeignEvent>& events, ProcessId process) {
  if (!has_only(events, {"read", "get", "write", "put", "cas"})) {
    return has_only(events, {"read", "transfer"});
  }
  std::unordered_map<Value, std::unordered_set<Value>> written;  // by key
  std::unordered_map<Value, std::pair<const ForeignEvent*, Value>> there;
  std::vector<Value> keys;
  for (const ForeignEvent& told : events) {
    const Event& event = told.event;
    const Value key = event.key.value_or(Value());
    if (event.type == EventType::invoke && !is_read(event)) {
      const bool is_cas = event.value.is_list() && event.value.as_list().size() == 2;
      written[key].insert(is_cas && event.f == "cas" ? event.value.as_list()[1] : event.value);
    }
    if (event.type != EventType::ok || !is_read(event) || there.contains(key)) continue;
    // The first read tells it, or shows that somebody wrote before it could be seen.
    there.emplace(key, std::pair(&told, event.value));
    keys.push_back(key);
  }
  std::vector<ForeignEvent> before;
  for (const Value& key : keys) {
    const auto& [read, value] = there.at(key);
    if (value.is_nil() || written[key].contains(value)) continue;
    ForeignEvent write = *read;
    write.event.process = process;
    write.event.type = EventType::invoke;
    write.event.f = read->event.f == "get" ? "put" : "write";
    write.event.time = events.front().event.time;
    write.partner = -1;
    before.push_back(write);
    write.event.type = EventType::ok;
    before.push_back(std::move(write));
  }
  events.insert(events.begin(), std::make_move_iterator(before.begin()),
                std::make_move_iterator(before.end()));
  return true;
}

}  // namespace faultrig
