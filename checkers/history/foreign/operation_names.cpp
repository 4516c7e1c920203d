#include "checkers/history/foreign/operation_names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <unordered_map>
#include <unordered_set>

#include "checkers/history/history.hpp"
#include "checkers/history/short_text.hpp"
#include "checkers/strings.hpp"

namespace faultrig {
namespace {

constexpr std::array<std::string_view, 9> writing = {
    "write", "put", "set", "add", "insert", "enqueue", "push", "append", "broadcast"};
constexpr std::array<std::string_view, 4> locking = {"acquire", "lock", "release", "unlock"};

// try_acquire, tryLock, try-lock ... as acquire and lock; anything else as it is.
std::string without_try(const std::string& f) {
  std::string plain = loosely_spelled(f);
  if (!plain.starts_with("try")) return f;
  plain.erase(0, 3);
  return strings::is_among(plain, locking) ? plain : f;
}

// What the completions of one kind of write say, where no invocation says anything.
struct SilentWrites {
  bool is_silent = true;  // no invocation has a value
  bool is_told = false;   // some completion has
};

bool tells_a_value(const Event& completion) {
  return !completion.value.is_nil() && completion.value.kind() != Value::Kind::boolean;
}

void settle_silent_writes(std::vector<ForeignEvent>& events, const std::string& source) {
  std::unordered_map<std::string, SilentWrites> kinds;
  for (const ForeignEvent& told : events) {
    if (!strings::is_among(told.event.f, writing)) continue;
    SilentWrites& kind = kinds[told.event.f];
    if (told.event.type == EventType::invoke) {
      kind.is_silent = kind.is_silent && told.event.value.is_nil();
    } else if (told.event.type == EventType::ok) {
      kind.is_told = kind.is_told || tells_a_value(told.event);
    }
  }
  for (ForeignEvent& told : events) {
    if (told.event.type != EventType::invoke) continue;
    const auto kind = kinds.find(told.event.f);
    if (kind == kinds.end() || !kind->second.is_silent || !kind->second.is_told) continue;
    const Event* end =
        told.partner < 0 ? nullptr : &events[static_cast<std::size_t>(told.partner)].event;
    if (end != nullptr && tells_a_value(*end)) {
      told.event.value = end->value;
    } else if (end == nullptr || end->type == EventType::info) {
      throw HistoryError(source, told.line,
                         fmt::format("this {} may have taken effect, but its value is missing: "
                                     "give the value in the invocation or the completion",
                                     told.event.f));
    }
  }
}

bool is_register_write(std::string_view f) { return f == "write" || f == "put" || f == "set"; }

bool has_member(const Value& whole, const Value& part) {
  if (whole.is_map()) return std::ranges::count(whole.as_map(), part, &Value::Field::second) > 0;
  return whole.is_list() && std::ranges::count(whole.as_list(), part) > 0;
}

}  // namespace

bool is_transaction(const Value& value) {
  if (!value.is_list() || value.as_list().empty()) return false;
  constexpr std::array<std::string_view, 8> kinds = {"r",     "w",      "append", "read",
                                                     "write", "insert", "delete", "rp"};
  const auto is_step = [&](const Value& one) {
    if (!one.is_list() || one.as_list().size() < 2 || one.as_list().size() > 3) return false;
    if (!one.as_list()[0].is_string()) return false;
    std::string_view word = one.as_list()[0].as_string();
    if (word.starts_with(':')) word.remove_prefix(1);
    const bool may_be_short = word == "r" || word == "read" || word == "delete";
    return strings::is_among(word, kinds) && (one.as_list().size() == 3 || may_be_short);
  };
  return std::all_of(value.as_list().begin(), value.as_list().end(), is_step);
}

bool is_blind_write(std::string_view f) { return strings::is_among(f, writing); }

bool requires_argument(std::string_view f) {
  constexpr std::array<std::string_view, 15> others = {
      "store", "save", "update",  "upsert",  "sadd",   "rpush", "lpush", "offer",
      "enq",   "send", "publish", "produce", "assign", "hset",  "w"};
  return is_blind_write(f) || strings::is_among(loosely_spelled(f), others);
}

bool may_need_an_amount(std::string_view f) {
  constexpr std::array<std::string_view, 14> names = {
      "inc",  "incr",   "increment", "incrby", "up",      "dec",     "decr",
      "down", "decrby", "decrement", "plus",   "acquire", "release", "add"};
  return strings::is_among(loosely_spelled(f), names);
}

bool asks_for_a_value(std::string_view f) {
  if (f == "read") return true;
  if (f == "write" || f == "cas" || f == "txn") return false;  // quickly, for most events
  constexpr std::array<std::string_view, 34> names = {
      "read",     "r",    "get",     "load",   "fetch",    "query", "select",   "lookup", "find",
      "peek",     "scan", "readall", "getall", "dequeue",  "deq",   "pop",      "poll",   "take",
      "receive",  "recv", "consume", "drain",  "generate", "next",  "size",     "count",  "balance",
      "retrieve", "lpop", "rpop",    "hget",   "list",     "pull",  "finalread"};
  return strings::is_among(loosely_spelled(f), names);
}

bool is_read_only_operation(std::string_view f) {
  constexpr std::array<std::string_view, 15> taking = {
      "dequeue", "deq",   "pop",      "poll", "take",  "receive", "recv", "consume",
      "next",    "drain", "generate", "lpop", "fetch", "rpop",    "pull"};
  constexpr std::array<std::string_view, 11> asking = {
      "contains", "has", "includes", "exists",  "ismember", "sismember",
      "member",   "len", "length",   "isempty", "ping"};
  if (strings::is_among(loosely_spelled(f), asking)) return true;
  return asks_for_a_value(f) && !strings::is_among(f, taking);
}

// "No" is an answer that nothing was done; it claims nothing more, since most locks may say it for
// no reason at all.
void normalize_try_lock(Event& event) {
  const bool may_try = std::ranges::any_of(event.f, [](char c) { return c == 'y' || c == 'Y'; });
  if (may_try) event.f = without_try(event.f);
  const bool said_no = event.type == EventType::ok && event.value.kind() == Value::Kind::boolean &&
                       !event.value.as_boolean();
  if (said_no && strings::is_among(event.f, locking)) event.type = EventType::fail;
}

bool completes_with_other_value(const Event& completion, const Value& argument) {
  return completion.type == EventType::ok && is_register_write(completion.f) &&
         tells_a_value(completion) && completion.value != argument;
}

std::string settle_completed_writes(std::vector<ForeignEvent>& events, const std::string& source,
                                    std::vector<std::string>& warnings) {
  std::vector<std::pair<ForeignEvent*, const Event*>> changed;  // invocation and completion
  bool has_other_updates = false;  // whose stored values no completion shows
  for (ForeignEvent& one : events) {
    if (one.event.type != EventType::invoke || is_read_only_operation(one.event.f)) continue;
    const Event* const end =
        one.partner < 0 ? nullptr : &events[static_cast<std::size_t>(one.partner)].event;
    if (end != nullptr && completes_with_other_value(*end, one.event.value)) {
      changed.emplace_back(&one, end);
    } else if (end == nullptr || end->type != EventType::fail) {
      has_other_updates = true;
    }
  }
  if (changed.empty()) return "";
  std::unordered_set<Value> read;
  for (const ForeignEvent& one : events) {
    if (one.event.type == EventType::ok && is_read_only_operation(one.event.f))
      read.insert(one.event.value);
  }
  // A write may also return the previous value or a status. Reads then return its argument.
  const auto is_argument_read = [&](const auto& write) {
    return read.contains(write.first->event.value);
  };
  const auto is_result_read = [&](const auto& write) { return read.contains(write.second->value); };
  if (std::ranges::any_of(changed, is_argument_read) ||
      std::ranges::none_of(changed, is_result_read)) {
    return "";
  }
  const std::int64_t line = changed.front().first->line;
  const bool are_extended = std::ranges::all_of(changed, [](const auto& write) {
    return has_member(write.second->value, write.first->event.value);
  });
  if (!are_extended) {
    return fmt::format(
        "the write of line {} completes with another value, which it may have stored", line);
  }
  for (const auto& [invocation, completion] : changed) invocation->event.value = completion->value;
  warnings.push_back(fmt::format(
      "{}:{}: writes take their values from their completions, since that is what reads return",
      source, line));
  return has_other_updates ? "the values of some updates are missing, since only the completions "
                             "of writes give them"
                           : "";
}

void settle_words(std::vector<ForeignEvent>& events, const std::string& source) {
  for (ForeignEvent& told : events) normalize_try_lock(told.event);
  settle_silent_writes(events, source);
}

}  // namespace faultrig
