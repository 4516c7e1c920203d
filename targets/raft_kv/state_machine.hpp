// The replicated state: the data that clients see, and their sessions. Deterministic; knows nothing
// of Raft.
//
// The data are of several types, each apart from the others: registers by key, a set that only
// grows, a counter, a queue, and the ids given out, which are numbers in a row. What clients do
// with them is in log.hpp. What is empty costs nothing in a snapshot. Cost: O(log n) an
// operation, a read of the whole set is linear; digests are kept up to date.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <ranges>
#include <string>
#include <utility>

#include "targets/kit/sessions.hpp"
#include "targets/raft_kv/log.hpp"

namespace faultrig::raft_kv {

// Values by key, with a digest that is kept up to date: equal contents have equal ones, however
// they came about.
class Contents {
 public:
  const Value* find(const Value& key) const {
    const auto at = held_.find(key);
    return at == held_.end() ? nullptr : &at->second.first;
  }
  void put(const Value& key, const Value& value) { put(key, value, digest_of(key, value)); }
  void put(const Value& key, const Value& value, std::uint64_t digest) {
    auto& held = held_[key];
    digest_ += digest - held.second;
    held = {value, digest};
  }
  // Nil when there is none.
  Value take_first() {
    if (held_.empty()) return Value();
    const auto [value, digest] = held_.begin()->second;
    digest_ -= digest;
    held_.erase(held_.begin());
    return value;
  }
  std::uint64_t digest() const { return digest_; }
  // Each value with the digest of it and its key.
  const auto& held() const { return held_; }
  Value::List keys() const {
    const auto keys = std::views::keys(held_);
    return {keys.begin(), keys.end()};
  }

 private:
  std::map<Value, std::pair<Value, std::uint64_t>> held_;
  std::uint64_t digest_ = 0;  // the sum of theirs
};

class StateMachine {
 public:
  explicit StateMachine(SessionLimits limits) : sessions_(limits) {}
  const SessionLimits& limits() const { return sessions_.limits(); }

  // Does the command once; a repeat gets the reply of the first time. A nil command (a leader's
  // opening entry) or one that is not well-formed does nothing and gives nil.
  Value apply(const LogCommand& command);
  // The reply body to an operation that only reads.
  Value read(const Value& operation) const;

  const Contents& registers() const { return registers_; }
  const Contents& set() const { return set_; }
  std::int64_t counter() const { return counter_; }
  const Sessions& sessions() const { return sessions_; }
  std::uint64_t data_digest() const;
  Value to_value(bool with_sessions = true) const;
  // Nothing when the value was not made by to_value.
  static std::optional<StateMachine> from_value(const Value& value, SessionLimits limits);

 private:
  // Requires that it changes something.
  Value execute(const LogCommand& command);
  Value compare_and_set(const LogCommand& command);
  Value add_to_counter(std::int64_t delta);
  // Does the accesses in their order, each seeing those before it, and fills in what was read.
  template <typename Write>
  Value transact(const Value& accesses, Write write) const;
  void write_access(const Value::List& access);

  Contents registers_;
  Contents set_;    // each element with nil
  Contents queue_;  // by place, the first value that was ever put in at 0
  std::int64_t queue_end_ = 0;
  std::int64_t counter_ = 0;
  std::int64_t ids_ = 0;
  Sessions sessions_;
};

}  // namespace faultrig::raft_kv
