#include "checkers/history/foreign/incomplete.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <initializer_list>
#include <iterator>
#include <optional>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "checkers/history/foreign/operation_names.hpp"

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

// What the operations on one register say about the value that it held before them.
class EarlierValue {
 public:
  // `completion` is nullptr if there is none.
  void invoke(const Event& invocation, const Event* completion) {
    const bool is_cas = invocation.f == "cas" && is_pair(invocation.value);
    const EventType outcome = completion == nullptr ? EventType::info : completion->type;
    if (is_read(invocation) || outcome == EventType::fail) return;
    if (is_cas && outcome == EventType::ok && completion->value == Value(false)) return;
    written_.insert(is_cas ? invocation.value.as_list()[1] : invocation.value);
    if (is_cas && outcome == EventType::info && !is_overwritten_) {
      add_candidate(invocation.value.as_list()[0]);
    }
  }

  // `is_early`: no write had completed when the operation began.
  void complete(const Event& invocation, const Event& completion, bool is_early) {
    if (is_read(invocation)) return observe(completion.value, is_early);
    if (invocation.f == "cas" && is_pair(invocation.value)) {
      if (completion.value == Value(false)) return;
      observe(invocation.value.as_list()[0], is_early);
    }
    is_overwritten_ = true;
  }

  bool is_overwritten() const { return is_overwritten_; }
  bool is_certain() const { return unexplained_ || candidates_.size() < 2; }
  Value value() const {
    return unexplained_.value_or(candidates_.empty() ? Value() : candidates_[0]);
  }

 private:
  static bool is_pair(const Value& value) { return value.is_list() && value.as_list().size() == 2; }

  void observe(const Value& value, bool is_early) {
    if (!unexplained_ && !written_.contains(value)) unexplained_ = value;
    if (is_early) add_candidate(value);
  }

  void add_candidate(const Value& value) {
    if (candidates_.size() < 2 && std::ranges::count(candidates_, value) == 0) {
      candidates_.push_back(value);
    }
  }

  std::unordered_set<Value> written_;
  std::optional<Value> unexplained_;  // the first that was seen before anybody wrote it
  std::vector<Value> candidates_;     // the first two that it may have held
  bool is_overwritten_ = false;
};

// For each invocation its completion, or nullptr.
std::vector<const Event*> completions_of(const std::vector<ForeignEvent>& events) {
  std::vector<const Event*> completions(events.size(), nullptr);
  std::unordered_map<ProcessId, std::size_t> last_invocation;
  for (std::size_t i = 0; i < events.size(); ++i) {
    const Event& event = events[i].event;
    if (event.type == EventType::invoke) {
      last_invocation[event.process] = i;
    } else if (const auto last = last_invocation.find(event.process);
               last != last_invocation.end()) {
      completions[last->second] = &event;
    }
  }
  return completions;
}

// Something that was mended, how often and where first.
struct Mended {
  std::size_t count = 0;
  std::int64_t line = 0;

  void add(std::int64_t at) {
    if (++count == 1) line = at;
  }
};

bool says_the_same(const ForeignEvent& a, const ForeignEvent& b) {
  return a.event.type == b.event.type && a.event.value == b.event.value;
}

class TransactionMender {
 public:
  explicit TransactionMender(std::vector<ForeignEvent>& events) : events_(events) {}

  // False when nothing was to be done.
  bool mend() {
    for (std::size_t i = 0; i < events_.size(); ++i) look_at(i);
    if (lone_ends.count + lone_beginnings.count + repeated.count == 0) return false;
    std::vector<ForeignEvent> all;
    all.reserve(events_.size() + additions_.size());
    std::stable_sort(additions_.begin(), additions_.end(),
                     [](const auto& a, const auto& b) { return a.first < b.first; });
    auto next = additions_.begin();
    for (std::size_t i = 0; i < events_.size(); ++i) {
      for (; next != additions_.end() && next->first == i; ++next) {
        next->second.event.time = all.empty() ? events_[i].event.time : all.back().event.time;
        all.push_back(std::move(next->second));
      }
      if (!is_dropped(i)) all.push_back(std::move(events_[i]));
    }
    events_ = std::move(all);
    return true;
  }

  Mended lone_ends, lone_beginnings, repeated;

 private:
  struct Client {
    std::size_t free_from = 0;  // the place of the event before which its next one may begin
    std::size_t last = none;    // event
    bool is_in_flight = false;
  };
  static constexpr std::size_t none = ~std::size_t{0};

  bool is_dropped(std::size_t at) const {
    return std::binary_search(dropped_.begin(), dropped_.end(), at);
  }

  void look_at(std::size_t at) {
    const ForeignEvent& told = events_[at];
    Client& client = clients_[told.event.process];
    const bool begins = told.event.type == EventType::invoke;
    if (begins == client.is_in_flight && client.last != none &&
        says_the_same(events_[client.last], told)) {
      repeated.add(told.line);
      dropped_.push_back(at);
      return;
    }
    if (begins && client.is_in_flight) {
      lone_beginnings.add(events_[client.last].line);
      add(at, events_[client.last], EventType::info);
    } else if (!begins && !client.is_in_flight) {
      lone_ends.add(told.line);
      add(client.free_from, told, EventType::invoke);
    }
    client = {at + 1, at, begins};
  }

  void add(std::size_t before, const ForeignEvent& like, EventType type) {
    ForeignEvent other = like;
    other.event.type = type;
    other.event.error.reset();
    if (other.event.f.empty()) other.event.f = "txn";
    additions_.emplace_back(before, std::move(other));
  }

  std::vector<ForeignEvent>& events_;
  std::unordered_map<ProcessId, Client> clients_;
  std::vector<std::pair<std::size_t, ForeignEvent>> additions_;  // and before which event
  std::vector<std::size_t> dropped_;                             // in order
};

// What a drain returned beyond the values of its own dequeues.
Value rest_of_drain(const Value& result, const Value::List& dequeued) {
  if (result.is_string() && (result.as_string() == "exhausted" || result.as_string() == "empty")) {
    return Value::list({});
  }
  if (!result.is_list()) return result;
  std::unordered_multiset<Value> known(dequeued.begin(), dequeued.end());
  Value::List rest;
  for (const Value& value : result.as_list()) {
    if (known.extract(value).empty()) rest.push_back(value);
  }
  return {std::move(rest)};
}

void warn_of(const Mended& mended, std::string_view what, const std::string& source,
             std::vector<std::string>& warnings) {
  if (mended.count == 0) return;
  warnings.push_back(fmt::format(
      "{}:{}: {}{}", source, mended.line, what,
      mended.count == 1 ? std::string() : fmt::format("; and {} more like it", mended.count - 1)));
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
  const std::vector<const Event*> completions = completions_of(events);
  std::unordered_map<Value, EarlierValue> registers;                       // by key
  std::vector<const ForeignEvent*> firsts;                                 // event of each key
  std::unordered_map<ProcessId, std::pair<const Event*, bool>> in_flight;  // and if it is early
  for (std::size_t i = 0; i < events.size(); ++i) {
    const Event& event = events[i].event;
    const auto [entry, is_new] = registers.try_emplace(event.key.value_or(Value()));
    if (is_new) firsts.push_back(&events[i]);
    if (event.type == EventType::invoke) {
      in_flight[event.process] = {&event, !entry->second.is_overwritten()};
      entry->second.invoke(event, completions[i]);
    } else if (event.type == EventType::ok && in_flight.contains(event.process)) {
      const auto [invocation, is_early] = in_flight.at(event.process);
      entry->second.complete(*invocation, event, is_early);
    }
  }
  std::vector<ForeignEvent> before;
  bool is_certain = true;
  const char* write_name = has_only(events, {"read", "write", "cas"}) ? "write" : "put";
  for (const ForeignEvent* first : firsts) {
    const EarlierValue& earlier = registers.at(first->event.key.value_or(Value()));
    is_certain = is_certain && earlier.is_certain();
    ForeignEvent write = *first;
    write.event.value = earlier.value();
    if (write.event.value.is_nil()) continue;
    write.event.process = process;
    write.event.type = EventType::invoke;
    write.event.f = write_name;
    write.is_refused = write.is_odd = false;
    write.event.time = events.front().event.time;
    write.partner = -1;
    before.push_back(write);
    write.event.type = EventType::ok;
    before.push_back(std::move(write));
  }
  events.insert(events.begin(), std::make_move_iterator(before.begin()),
                std::make_move_iterator(before.end()));
  return is_certain;
}

void add_all_invocations(std::vector<ForeignEvent>& events) {
  const bool is_possible = std::ranges::all_of(events, [](const ForeignEvent& one) {
    return one.event.type != EventType::invoke && can_be_completed(one.event);
  });
  if (!is_possible) return;
  std::vector<ForeignEvent> all;
  all.reserve(2 * events.size());
  for (ForeignEvent& completion : events) {
    all.push_back(invocation_for(completion, completion));
    all.push_back(std::move(completion));
  }
  events = std::move(all);
}

void flatten_drains(std::vector<ForeignEvent>& events,
                    const std::function<ProcessId(ProcessId)>& another_process) {
  const auto is_drain = [](const ForeignEvent& one) { return one.event.f == "drain"; };
  if (std::ranges::none_of(events, is_drain)) return;
  struct Drain {
    std::size_t invocation;  // in `flat`
    bool has_dequeues = false;
    Value::List dequeued = {};
  };
  std::unordered_map<ProcessId, Drain> open;
  std::unordered_set<std::size_t> moved;
  std::vector<ForeignEvent> flat;
  for (ForeignEvent& one : events) {
    Event& event = one.event;
    const auto found = open.find(event.process);
    if (is_drain(one) && event.type == EventType::invoke) {
      open.insert_or_assign(event.process, Drain{flat.size()});
    } else if (found != open.end() && event.f == "dequeue") {
      Drain& drain = found->second;
      if (!std::exchange(drain.has_dequeues, true)) {
        flat[drain.invocation].event.process = another_process(event.process);
      }
      if (event.type == EventType::ok) drain.dequeued.push_back(event.value);
    } else if (found != open.end() && is_drain(one)) {
      const Drain drain = std::move(open.extract(found).mapped());
      if (drain.has_dequeues) {
        moved.insert(drain.invocation);
        flat.push_back(ForeignEvent(flat[drain.invocation]));
        flat.back().event.time = event.time;
        event.process = flat.back().event.process;
        event.value = rest_of_drain(event.value, drain.dequeued);
      }
    }
    flat.push_back(std::move(one));
  }
  events.clear();
  for (std::size_t i = 0; i < flat.size(); ++i) {
    if (!moved.contains(i)) events.push_back(std::move(flat[i]));
  }
}

bool has_only_transactions(const std::vector<ForeignEvent>& events) {
  bool is_any = false;
  for (const ForeignEvent& told : events) {
    const Value& value = told.event.value;
    if (told.event.process < 0 || value.is_nil()) continue;
    if (value.is_list() && value.as_list().empty()) continue;
    if (value.is_map() && told.event.f == "init") continue;
    if (!is_transaction(value)) return false;
    is_any = true;
  }
  return is_any;
}

void complete_transactions(std::vector<ForeignEvent>& events, const std::string& source,
                           std::vector<std::string>& warnings) {
  TransactionMender mender(events);
  if (!mender.mend()) return;
  warn_of(
      mender.lone_ends,
      "this completion has no invocation, so it is assumed to start when its process became idle",
      source, warnings);
  warn_of(mender.lone_beginnings,
          "this transaction was not completed when its process began the next one, so it may or "
          "may not have taken effect",
          source, warnings);
  warn_of(mender.repeated, "this event is a duplicate and is counted once", source, warnings);
}

}  // namespace faultrig
