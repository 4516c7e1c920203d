// The replicated state: the data that clients see, and their sessions. Deterministic; knows nothing
// of Raft.
//
// It holds independent objects: registers by key, a grow-only set, a counter, a queue and a
// generator of consecutive ids. operations.hpp lists their operations. Empty objects take no space
// in a snapshot. Cost: O(log n) per operation, but linear for a read of the set. Digests are
// updated incrementally.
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

// A map from keys to values with an incrementally updated digest. Equal contents have equal
// digests.
class Contents {
 public:
  const Value* find(const Value& key) const {
    const auto at = held_.find(key);
    return at == held_.end() ? nullptr : &at->second.first;
  }
  void put(const Value& key, const Value& value) { put(key, value, digest_of(key, value)); }
  // Sets the key's value, using a precomputed `digest`, which must be digest_of(key, value).
  void put(const Value& key, const Value& value, std::uint64_t digest) {
    auto& held = held_[key];
    digest_ += digest - held.second;
    held = {value, digest};
  }
  // Removes the smallest key and returns its value, or nil if the map is empty.
  Value take_first() {
    if (held_.empty()) return Value();
    const auto [value, digest] = held_.begin()->second;
    digest_ -= digest;
    held_.erase(held_.begin());
    return value;
  }
  std::uint64_t digest() const { return digest_; }
  // Returns the map from each key to its value and digest_of(key, value).
  const auto& held() const { return held_; }
  Value::List keys() const {
    const auto keys = std::views::keys(held_);
    return {keys.begin(), keys.end()};
  }

 private:
  std::map<Value, std::pair<Value, std::uint64_t>> held_;
  std::uint64_t digest_ = 0;  // the sum of the entries' digests
};

class StateMachine {
 public:
  explicit StateMachine(SessionLimits limits) : sessions_(limits) {}
  const SessionLimits& limits() const { return sessions_.limits(); }

  // Executes the command and returns its reply. A duplicate only gets the cached reply. A no-op or
  // a malformed command does nothing and returns nil.
  Value apply(const LogCommand& command);
  // Returns the reply body for a read-only operation.
  Value read(const Value& operation) const;

  const Contents& registers() const { return registers_; }
  // Returns the grow-only set, whose elements are the keys.
  const Contents& set() const { return set_; }
  std::int64_t counter() const { return counter_; }
  const Sessions& sessions() const { return sessions_; }
  // Returns a hash of all data that clients can see, without their sessions.
  std::uint64_t data_digest() const;
  Value to_value(bool with_sessions = true) const;
  // Returns nullopt if the value is not from to_value.
  static std::optional<StateMachine> from_value(const Value& value, SessionLimits limits);

 private:
  // Applies an update without checking for duplicates, and returns the body of its reply.
  // `command.change` must be set.
  Value execute(const LogCommand& command);
  Value compare_and_set(const LogCommand& command);
  // Adds `delta` to the counter and returns the reply body. An overflow is an error without effect.
  Value add_to_counter(std::int64_t delta);
  // Runs the micro-operations in order, each seeing the earlier ones, and fills in the reads.
  template <typename Write>
  Value transact(const Value& accesses, Write write) const;
  // Applies one "w" or "append" micro-operation to the registers.
  void write_access(const Value::List& access);

  Contents registers_;
  Contents set_;    // the elements are the keys; the values are nil
  Contents queue_;  // keyed by position; the first value ever enqueued has 0
  std::int64_t queue_end_ = 0;
  std::int64_t counter_ = 0;
  std::int64_t ids_ = 0;
  Sessions sessions_;
};

}  // namespace faultrig::raft_kv
