// What a causal_kv node keeps: the log of its writes, and the values that clients read.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "targets/causal_kv/write.hpp"

namespace faultrig::causal_kv {

// What clients read: for each key the write that won, the set of all elements and the sum of all
// deltas. The order in which writes come makes no difference (write.hpp has the rule), so nodes
// with the same writes show the same values. Cost: O(log keys) an operation; the digest is kept up
// to date.

class Store {
 public:
  // By the conflict rule. The same delta once more counts once more.
  void apply(const SharedWrite& write);
  // Whatever the key holds: this is it now.
  void put(const SharedWrite& write);
  // nullptr when nobody has written the key.
  const Write* find(const Value& key) const;

  std::size_t size() const { return entries_.size(); }
  // Equal contents have equal digests, however they came about.
  std::uint64_t digest() const;
  const std::set<Value>& elements() const { return elements_; }
  // Modulo 2^64, so that it is the same in any order of the deltas.
  std::int64_t sum() const { return static_cast<std::int64_t>(sum_); }

 private:
  std::map<Value, SharedWrite> entries_;
  std::set<Value> elements_;
  std::uint64_t sum_ = 0;
  std::uint64_t digest_ = 0;  // the sum over entries and elements
};

// The writes of a node in the order in which it took them, own and delivered ones: an order that
// never puts a write before one that it comes after. So every beginning of it is complete in
// itself, on the disk as much as in the answer to a peer.
//
// The log is kept whole: what a peer lacks can be told from its clock alone, however long it was
// away. Memory is linear in the writes ever made.
// Implemented in write_log.cpp.

struct BatchLimits {
  std::size_t writes = 256;
  std::size_t bytes = std::size_t{512} * 1024;
};

struct MissingWrites {
  std::vector<SharedWrite> writes;  // in the order of the log
  bool more = false;                // there are others, which did not fit
};

class WriteLog {
 public:
  WriteLog() = default;
  explicit WriteLog(std::size_t nodes) : clock_(nodes), places_(nodes) {}

  void append(SharedWrite write);
  std::size_t size() const { return writes_.size(); }
  const SharedWrite& at(std::size_t place) const { return writes_[place]; }

  // What is in the log.
  const VectorClock& clock() const { return clock_; }
  bool has(const Write& write) const { return write.sequence <= clock_[write.origin]; }
  // The latest stamp there is; 0 in an empty log.
  Stamp latest_stamp() const { return latest_stamp_; }
  // Counts as if all of `clock` were there.
  void claim(const VectorClock& clock) { clock_.raise(clock); }

  // The writes among the first `end` that a peer with this clock lacks, at most a batch. Cost:
  // O(nodes log writes), and the part of the log from the first of them on.
  MissingWrites missing(const VectorClock& known, std::size_t end, const BatchLimits& limits) const;

 private:
  struct Place {
    Sequence sequence = 0;
    std::size_t at = 0;
  };
  std::size_t first_missing(const VectorClock& known) const;

  std::vector<SharedWrite> writes_;
  VectorClock clock_;
  Stamp latest_stamp_ = 0;
  std::vector<std::vector<Place>> places_;  // of each node's writes, ascending
};

}  // namespace faultrig::causal_kv
