// What a causal_kv node keeps: the log of its writes, and the values that clients read.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "targets/causal_kv/write.hpp"

namespace faultrig::causal_kv {

// The state that clients read: each key's winning write, the set of all elements and the sum of all
// deltas. Writes commute (see the conflict rule in write.hpp), so nodes with the same writes show
// the same values. Cost: O(log keys) per operation; the digest is updated incrementally.
class Store {
 public:
  // Applies the write: sets a register if it wins by last-writer-wins, adds a set element, or adds
  // a delta to the counter. A delta that is applied twice counts twice.
  void apply(const SharedWrite& write);
  // Overwrites the key, ignoring the conflict rule.
  void put(const SharedWrite& write);
  // Returns the key's winning write, or null if the key was never written.
  const Write* find(const Value& key) const;

  // Returns the number of register keys; set elements do not count.
  std::size_t size() const { return entries_.size(); }
  // Returns a hash of the contents that does not depend on the order of the writes.
  std::uint64_t digest() const;
  const std::set<Value>& elements() const { return elements_; }
  // Returns the counter. It wraps modulo 2^64, so the order of the deltas does not matter.
  std::int64_t sum() const { return static_cast<std::int64_t>(sum_); }

 private:
  std::map<Value, SharedWrite> entries_;
  std::set<Value> elements_;
  std::uint64_t sum_ = 0;
  std::uint64_t digest_ = 0;  // the sum over entries and elements
};

// The maximum size of one anti-entropy message.
struct BatchLimits {
  std::size_t writes = 256;
  std::size_t bytes = std::size_t{512} * 1024;
};

struct MissingWrites {
  std::vector<SharedWrite> writes;  // in the order of the log
  bool more = false;                // there are others, which did not fit
};

// A node's local and delivered writes, in an order that respects causality. Every prefix is
// therefore causally closed, both on disk and in a reply to a peer.
//
// The log is never truncated, so a peer's clock is enough to tell what it lacks, however long it
// was away. Memory is linear in the writes ever made. Implemented in write_log.cpp.
class WriteLog {
 public:
  WriteLog() = default;
  explicit WriteLog(std::size_t nodes) : clock_(nodes), places_(nodes) {}

  void append(SharedWrite write);
  std::size_t size() const { return writes_.size(); }
  const SharedWrite& at(std::size_t place) const { return writes_[place]; }

  // Returns the vector clock of the writes in the log.
  const VectorClock& clock() const { return clock_; }
  // Returns whether the log's vector clock covers the write.
  bool has(const Write& write) const { return write.sequence <= clock_[write.origin]; }
  // Returns the highest Lamport timestamp, or 0 if the log is empty.
  Stamp latest_stamp() const { return latest_stamp_; }
  // Advances the log's clock to cover `clock`, without adding the writes.
  void claim(const VectorClock& clock) { clock_.raise(clock); }

  // Returns up to one batch of those among the first `end` writes that a peer with clock `known`
  // lacks. Cost: O(nodes log writes), plus a scan from the first such write.
  MissingWrites missing(const VectorClock& known, std::size_t end, const BatchLimits& limits) const;

 private:
  // A write's sequence number and its index in the log.
  struct Place {
    Sequence sequence = 0;
    std::size_t at = 0;
  };
  // Returns the log index of the first write that `known` lacks, or the log's size.
  std::size_t first_missing(const VectorClock& known) const;

  std::vector<SharedWrite> writes_;
  VectorClock clock_;
  Stamp latest_stamp_ = 0;
  std::vector<std::vector<Place>> places_;  // by origin, ascending
};

}  // namespace faultrig::causal_kv
