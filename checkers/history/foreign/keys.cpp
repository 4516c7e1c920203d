#include "checkers/history/foreign/keys.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <unordered_set>
#include <utility>

#include "checkers/history/foreign/operation_names.hpp"
#include "checkers/history/history.hpp"

namespace faultrig {
namespace {

struct KeyAndValue {
  Value key;
  Value value;
};

// [key, value], and of a cas also [key, from, to].
std::optional<KeyAndValue> taken_apart(const std::string& f, const Value& value) {
  if (!value.is_list() || value.as_list().empty() || is_transaction(value)) return std::nullopt;
  const Value::List& items = value.as_list();
  if (items[0].is_nil()) return std::nullopt;
  if (items.size() == 2) return KeyAndValue{items[0], items[1]};
  if (items.size() == 3 && f == "cas") {
    return KeyAndValue{items[0], Value::list({items[1], items[2]})};
  }
  return std::nullopt;
}

// Whether the value would make no sense if it were no pair with a key.
bool needs_a_key(const Event& event, const Value& value) {
  if (event.f == "cas") return value.is_list() && value.as_list().size() == 2;
  // Jepsen's etcd test reads [version value], and its other operations have a nil version.
  if (value.is_list() && value.as_list().size() == 2 && value.as_list()[0].is_nil()) return true;
  return value.is_nil() && event.f != "write" && event.f != "put";
}

bool is_invocation(const ForeignEvent& told) { return told.event.type == EventType::invoke; }

// Reads may be invoked without a value and return [key value]. All of them must do so, some with
// a key that other operations name, since a set of two elements has the same form.
void take_keys_from_results(std::vector<ForeignEvent>& events) {
  std::unordered_set<Value> keys;
  std::vector<std::pair<Event*, Value>> reads;
  for (ForeignEvent& told : events) {
    Event& event = told.event;
    if (!is_invocation(told) || event.key) continue;
    if (const auto pair = taken_apart(event.f, event.value)) keys.insert(pair->key);
    if (!event.value.is_nil() || !asks_for_a_value(event.f) || told.partner < 0) continue;
    const Event& result = events[static_cast<std::size_t>(told.partner)].event;
    if (result.type != EventType::ok) continue;
    const auto pair = taken_apart(event.f, result.value);
    if (!pair) return;
    reads.emplace_back(&event, pair->key);
  }
  if (std::ranges::none_of(reads, [&](const auto& read) { return keys.contains(read.second); })) {
    return;
  }
  for (auto& [read, key] : reads) read->value = Value::list({std::move(key), Value()});
}

// More copies of operations without a key than this for each event are a mistake.
constexpr std::size_t max_copies = 20;

class CopiesForEveryKey {
 public:
  CopiesForEveryKey(std::vector<ForeignEvent>& events, std::vector<Value> keys,
                    const std::function<ProcessId(ProcessId)>& another_process)
      : events_(events), keys_(std::move(keys)), another_process_(another_process) {}

  void make() {
    std::vector<ForeignEvent> all;
    std::vector<std::int64_t> place(events_.size());  // where the first copy of an event stands now
    for (std::size_t i = 0; i < events_.size(); ++i) {
      ForeignEvent& told = events_[i];
      place[i] = static_cast<std::int64_t>(all.size());
      const std::int64_t partner = told.partner;
      const bool is_of_all = !told.event.key && (is_invocation(told) || partner >= 0);
      const std::size_t copies = is_of_all ? keys_.size() : 1;
      for (std::size_t k = 0; k < copies; ++k) {
        ForeignEvent copy = told;
        if (is_of_all) copy.event.key = keys_[k];
        const auto at = static_cast<std::int64_t>(all.size());
        if (is_invocation(told)) {
          if (k > 0) copy.event.process = another_process_(told.event.process);
        } else if (partner >= 0) {
          ForeignEvent& invocation = all[static_cast<std::size_t>(
              place[static_cast<std::size_t>(partner)] + static_cast<std::int64_t>(k))];
          copy.event.process = invocation.event.process;
          copy.partner = place[static_cast<std::size_t>(partner)] + static_cast<std::int64_t>(k);
          invocation.partner = at;
        }
        all.push_back(std::move(copy));
      }
    }
    events_ = std::move(all);
  }

 private:
  std::vector<ForeignEvent>& events_;
  std::vector<Value> keys_;
  const std::function<ProcessId(ProcessId)>& another_process_;
};

}  // namespace

void KeyEvidence::add_event(const Event& event, std::int64_t line) {
  ++events_;
  if (event.key && with_key_field_++ == 0) look_.key_field_line = std::max<std::int64_t>(line, 1);
  if (event.type != EventType::invoke || event.value.is_nil()) return;
  if (const auto apart = taken_apart(event.f, event.value)) {
    // A cas of [[1 2] [3 4]] may replace one pair by another.
    const bool may_swap_lists = event.f == "cas" && apart->key.is_list();
    look_.is_keyed = look_.is_keyed || (needs_a_key(event, apart->value) && !may_swap_lists);
  } else if (look_.odd_line == 0) {
    look_.odd_line = line;
    look_.odd_one = event.f + " " + event.value.to_string().substr(0, 60);
  }
}

// One answer without its pair is odd; where none has a pair, [0 nil] was a value like any other.
void KeyEvidence::add_answer(const Event& invocation, const Event& completion) {
  if (has_answer_with_key_ || completion.value.is_nil()) return;
  const auto asked = taken_apart(invocation.f, invocation.value);
  if (!asked || !needs_a_key(invocation, asked->value)) return;
  const auto told = taken_apart(completion.f, completion.value);
  (told && told->key == asked->key ? has_answer_with_key_ : has_answer_without_key_) = true;
}

KeyedLook KeyEvidence::look() const {
  const bool is_denied = has_answer_without_key_ && !has_answer_with_key_;
  if (!suggests_keys() || is_denied) return {};
  return {look_.odd_line == 0, look_.odd_line, look_.odd_one, look_.key_field_line};
}

KeyedLook look_for_keys(const std::vector<ForeignEvent>& events) {
  KeyEvidence evidence;
  for (const ForeignEvent& told : events) {
    evidence.add_event(told.event, told.line);
    if (told.event.type == EventType::ok && told.partner >= 0) {
      evidence.add_answer(events[static_cast<std::size_t>(told.partner)].event, told.event);
    }
  }
  return evidence.look();
}

bool split_key(Event& invocation) {
  auto apart = taken_apart(invocation.f, invocation.value);
  if (!apart) return false;
  invocation.key = std::move(apart->key);
  invocation.value = std::move(apart->value);
  return true;
}

// The completion may have lost its pair, or its value.
void give_key_of(const Event& invocation, Event& completion) {
  const auto apart = taken_apart(completion.f, completion.value);
  completion.key = invocation.key;
  if (!apart) return;
  // An answer about another key is for the contract to refuse.
  if (apart->key != *invocation.key && completion.type != EventType::ok) return;
  completion.key = apart->key;
  completion.value = apart->value;
}

void settle_key_parts(std::vector<ForeignEvent>& events) {
  std::map<std::string, std::optional<Value>> same;  // by part; nothing where it differs
  for (const ForeignEvent& told : events) {
    if (!told.event.key || !told.event.key->is_map()) continue;
    for (const auto& [name, value] : told.event.key->as_map()) {
      const auto [part, is_new] = same.try_emplace(name, value);
      if (!is_new && part->second != value) part->second.reset();
    }
  }
  for (ForeignEvent& told : events) {
    if (!told.event.key || !told.event.key->is_map()) continue;
    Value::Map parts = told.event.key->as_map();
    std::erase_if(parts, [&](const Value::Field& part) {
      return same.at(part.first).has_value() && part.first != "key";
    });
    const bool is_one = parts.size() == 1;
    if (parts.empty()) {
      told.event.key.reset();
    } else {
      told.event.key = is_one ? parts[0].second : Value(std::move(parts));
    }
  }
}

void split_keys(std::vector<ForeignEvent>& events, const std::string& source,
                const std::function<ProcessId(ProcessId)>& another_process) {
  take_keys_from_results(events);
  std::unordered_set<Value> known;
  std::vector<Value> keys;
  std::size_t of_all = 0;
  std::int64_t line_of_all = 0;
  for (ForeignEvent& told : events) {
    Event& event = told.event;
    if (!is_invocation(told)) {
      if (told.partner < 0) continue;
      const Event& invocation = events[static_cast<std::size_t>(told.partner)].event;
      if (invocation.key) give_key_of(invocation, event);
      continue;
    }
    if (event.key) continue;
    if (split_key(event)) {
      if (known.insert(*event.key).second) keys.push_back(*event.key);
    } else if (++of_all == 1) {
      line_of_all = told.line;
    }
  }
  if (of_all == 0 || keys.empty()) return;
  if (of_all * keys.size() > max_copies * events.size()) {
    throw HistoryError(source, line_of_all,
                       fmt::format("{} operations name no key, and each would belong to all {} "
                                   "keys; pass --keyed no to use values unchanged",
                                   of_all, keys.size()));
  }
  CopiesForEveryKey(events, std::move(keys), another_process).make();
}

}  // namespace faultrig
