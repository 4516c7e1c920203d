// A write with its origin and causal dependencies, as it is sent and stored.
//
// `after` is the vector clock of the origin's log when it made the write. A node must have all of
// those writes before it delivers this one. The conflict rule is last writer wins: the higher
// timestamp wins, and then the higher node index. Timestamps are Lamport's (1978), so a write wins
// over its causal predecessors, and nodes with the same writes show the same values. Set elements
// and counter deltas commute and never conflict (Shapiro et al., "A Comprehensive Study of
// Convergent and Commutative Replicated Data Types", 2011, sections 3.1.2 and 3.3.1: the op-based
// counter and the grow-only set).
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "targets/causal_kv/vector_clock.hpp"
#include "targets/kit/durable_log.hpp"
#include "targets/kit/fields.hpp"

namespace faultrig::causal_kv {

using Stamp = std::int64_t;  // a Lamport timestamp, from 1

// The numbers are on the disk and in messages.
enum class WriteKind : std::uint8_t {
  put = 0,      // writes `value` to the register `key`
  element = 1,  // adds `value` to the set
  delta = 2,    // adds the integer `value` to the counter
  id = 3,       // only uses up a sequence number, to generate a unique id
};
// Returns whether `value` is valid for a write of this kind.
bool is_content(WriteKind kind, const Value& value);

struct Write {
  NodeIndex origin = 0;
  Sequence sequence = 0;
  Stamp stamp = 0;
  VectorClock after;  // causal dependencies; the origin's own entry is sequence - 1
  Value key;
  Value value;
  WriteKind kind = WriteKind::put;
  std::uint64_t digest = 0;   // cached hash of the fields above
  std::uint64_t content = 0;  // cached hash of kind, key and value
  std::size_t size = 0;       // approximate size in bytes

  Write(NodeIndex by, Sequence number, Stamp time, VectorClock dependencies, Value what,
        Value contents, WriteKind what_kind = WriteKind::put);
};

// Writes are immutable, so logs, messages and stores share one object.
using SharedWrite = std::shared_ptr<const Write>;

// Returns whether `one` wins by last-writer-wins: by a higher timestamp, then a higher origin.
bool wins_over(const Write& one, const Write& other);

// Returns the id that a client gets for a write of kind `id`.
std::string unique_id(std::string_view node, Sequence sequence);

// What a request of a client changes. The bodies are Maelstrom's: write {key, value} (lin-kv); add
// {element} (g-set); add {delta} (g-counter and pn-counter); generate (unique-ids).
struct Change {
  WriteKind kind = WriteKind::put;
  Value key = {};    // set only for a put
  Value value = {};  // nil for an id
};
// Parses a client's request. Returns nullopt for a read or a malformed request.
std::optional<Change> change_in(const Value& request);

// Returns [origin, sequence, stamp, after, key, value], followed by the kind unless it is a put.
Value to_value(const Write& write);
// Decodes a write, or returns null. The cluster's size is taken from the length of `after`.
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
