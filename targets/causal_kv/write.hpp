// A write as it travels and as it is kept: what, by which node, after what.
//
// `after` counts what the origin had in its log when it made the write: all of that must be in a
// node's log before the write may follow. The conflict rule: of two writes to a key the one with
// the later stamp stays, of two with equal stamps that of the node that is later in the list.
// Stamps are Lamport's (1978): above every stamp in the log of the origin, so a write wins over
// all that it comes after, and every node that has the same writes shows the same values. Writes of
// other kinds do not compete: elements and deltas give the same set and sum in any order (Shapiro
// et al., "A Comprehensive Study of Convergent and Commutative Replicated Data Types", 2011,
// sections 3.1.2 and 3.3.1: the op-based counter and the grow-only set).
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "targets/kit/durable_log.hpp"
#include "targets/kit/fields.hpp"

namespace faultrig::causal_kv {

// Vector clocks: of each node's writes, how many there are in something that has all of them up to
// there. One count for each node, in the order of the list of nodes, which is one for all.
//
// Source: Fidge, "Timestamps in Message-Passing Systems That Preserve the Partial Ordering" (1988);
// Mattern, "Virtual Time and Global States of Distributed Systems" (1988); for broadcast Birman,
// Schiper and Stephenson, "Lightweight Causal and Atomic Group Multicast" (1991). Cost: a copy and
// a comparison are linear in the nodes.

using NodeIndex = std::size_t;  // place in the list of nodes
using Sequence = std::int64_t;  // of the writes of one node, from 1; 0 is before the first
// Far beyond any real count or stamp, and sums of two of them still fit. Readers refuse what is
// larger.
inline constexpr std::int64_t largest_number = std::int64_t{1} << 53;

class VectorClock {
 public:
  VectorClock() = default;
  explicit VectorClock(std::size_t nodes) : counts_(nodes) {}

  std::size_t size() const { return counts_.size(); }
  Sequence operator[](NodeIndex node) const { return counts_[node]; }
  void set(NodeIndex node, Sequence count) { counts_[node] = count; }
  void raise(NodeIndex node, Sequence count) { counts_[node] = std::max(counts_[node], count); }
  void raise(const VectorClock& other) {
    for (NodeIndex node = 0; node < size(); ++node) raise(node, other[node]);
  }
  // Has everything that `other` counts. Both are of one cluster.
  bool covers(const VectorClock& other) const {
    return std::ranges::equal(counts_, other.counts_, std::ranges::greater_equal());
  }

  // "[3,0,5]"
  std::string to_string() const { return to_value().to_string(); }
  std::uint64_t digest() const { return field_digest(counts_); }
  Value to_value() const { return field_value(counts_); }
  // Nothing when the value is no list of counts.
  static std::optional<VectorClock> from_value(const Value& value) {
    auto counts = field_from<std::vector<Sequence>>(value, 0, largest_number);
    if (!counts) return std::nullopt;
    VectorClock clock;
    clock.counts_ = *std::move(counts);
    return clock;
  }

  friend bool operator==(const VectorClock&, const VectorClock&) = default;

 private:
  std::vector<Sequence> counts_;
};

}  // namespace faultrig::causal_kv

namespace faultrig::causal_kv {

using Stamp = std::int64_t;  // from 1

// The numbers are on the disk and in messages.
enum class WriteKind : std::uint8_t {
  put = 0,      // `value` into the register `key`
  element = 1,  // `value` into the set
  delta = 2,    // `value`, a whole number, to the counter
  id = 3,       // nothing but its number, which no other write of its node has
};
// Whether a write of this kind may have this value.
bool is_content(WriteKind kind, const Value& value);

struct Write {
  NodeIndex origin = 0;
  Sequence sequence = 0;
  Stamp stamp = 0;
  VectorClock after;  // of the origin itself: sequence - 1
  Value key;
  Value value;
  WriteKind kind = WriteKind::put;
  std::uint64_t digest = 0;   // of all of the above, made once
  std::uint64_t content = 0;  // of kind, key and value
  std::size_t size = 0;       // about its bytes

  Write(NodeIndex by, Sequence number, Stamp time, VectorClock dependencies, Value what,
        Value contents, WriteKind what_kind = WriteKind::put);
};

// Immutable: one object in logs, messages and stores.
using SharedWrite = std::shared_ptr<const Write>;

bool wins_over(const Write& one, const Write& other);

// What a client gets for a write of kind `id`.
std::string unique_id(std::string_view node, Sequence sequence);

// What a request of a client changes. The bodies are Maelstrom's: write {key, value} (lin-kv); add
// {element} (g-set); add {delta} (g-counter and pn-counter); generate (unique-ids).
struct Change {
  WriteKind kind = WriteKind::put;
  Value key = {};    // of a put
  Value value = {};  // of an id: none
};
// Nothing for a read, and for what is not well-formed.
std::optional<Change> change_in(const Value& request);

// [origin, sequence, stamp, after, key, value], and behind them the kind when it is not a put
Value to_value(const Write& write);
// Nothing when the value is not that of a write; of how many nodes its cluster is, `after` says.
SharedWrite write_from_value(const Value& value);

}  // namespace faultrig::causal_kv

namespace faultrig {

template <>
struct FieldForm<causal_kv::SharedWrite> {
  using Write = causal_kv::SharedWrite;
  static Value to(const Write& write) { return to_value(*write); }
  static std::optional<Write> from(const Value& value, std::int64_t, std::int64_t) {
    Write write = causal_kv::write_from_value(value);
    if (write == nullptr) return std::nullopt;
    return write;
  }
  static std::uint64_t digest(const Write& write) { return write->digest; }
};

// On the disk: origin, sequence, stamp, the counts of `after`, key, value and, when it is not a
// put, the kind (targets/kit/value_bytes.hpp).
template <>
struct RecordForm<causal_kv::SharedWrite> {
  static void write(std::string& out, const causal_kv::SharedWrite& write);
  static std::optional<causal_kv::SharedWrite> read(ByteReader& in);
};

}  // namespace faultrig
