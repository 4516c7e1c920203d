// The operations of a revisioned key-value store (docs/models.md), compiled to numbers.
//
// Keys are numbered in their sort order, so a range of keys is a range of numbers.
// Cost: O(n log n) in the size of the history.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checkers/history/history.hpp"
#include "checkers/models/model.hpp"

namespace faultrig::revisions {

using KeyId = std::uint32_t;
using ValueId = std::uint32_t;
using Revision = std::int64_t;

struct KeyRange {
  KeyId begin = 0, end = 0;  // half-open

  bool contains(KeyId key) const { return key >= begin && key < end; }
  friend auto operator<=>(const KeyRange&, const KeyRange&) = default;
};

// A key as a client saw it.
struct KeyValue {
  KeyId key = 0;
  std::optional<ValueId> value;  // empty if the client did not ask for values
  Revision revision = 0;         // of its last modification
  std::int64_t version = 0;      // 0 if it was not recorded
};

// One put, delete or range read within a transaction.
struct Step {
  enum class Kind : std::uint8_t { put, remove, range };
  Kind kind = Kind::range;
  KeyRange keys;  // one key, except in a range
  ValueId value = 0;
  std::int64_t lease = 0;
  std::int64_t limit = 0;  // 0: none

  // The result, in the branch that an acknowledged request took.
  std::optional<std::int64_t> count;  // of deleted keys, or of all keys in the range
  std::vector<KeyValue> found;
};

// A comparison in a transaction, which selects its branch.
struct Condition {
  KeyId key = 0;
  bool is_on_version = false;  // if false, it compares the modification revision
  std::int64_t expected = 0;   // 0: the key does not exist
};

// Any request but a watch or a compaction, as a transaction.
struct Request {
  const Operation* operation = nullptr;
  std::vector<Condition> conditions;
  std::vector<Step> on_success, on_failure;
  std::int64_t revoked_lease = 0;
  bool is_revocation_final = false;  // the lease is never granted again

  Revision revision = 0;  // of the store after the request; 0 if the outcome is unknown
  Revision read_at = 0;   // the older revision that a range asked for; else 0
  bool succeeded = true;  // the conditions held
  bool is_write = false;  // the response shows that this request created `revision`
};

struct WatchEvent {
  KeyId key = 0;
  Revision revision = 0;
  std::optional<ValueId> value;  // empty for a deletion
  std::optional<bool> is_create;
  std::optional<KeyValue> previous;
  std::size_t response = 0;  // index of the response that carried it
};

struct Watch {
  // A progress notification, and the number of events that the watch had delivered before it.
  struct Progress {
    Revision revision;
    std::size_t events_before;
  };

  const Operation* operation = nullptr;
  KeyRange keys;
  std::vector<WatchEvent> events;
  std::vector<Progress> progress;
  // The watch must have delivered every change of its keys in these revisions, inclusive.
  Revision first = 0, last = 0;
};

struct Compaction {
  enum class Result : std::uint8_t { done, already_compacted, future, unknown };
  const Operation* operation = nullptr;
  Revision revision = 0;
  Result result = Result::unknown;
};

// The compiled history, which points into the original. Failed operations, and reads without a
// response, are left out.
struct RevisionHistory {
  std::vector<std::string> keys;  // sorted
  ValueTable values;
  std::vector<Request> requests;  // these three are in order of invocation
  std::vector<Watch> watches;
  std::vector<Compaction> compactions;
};

// Compiles a history. Throws ModelMismatch for an operation with an unknown name or shape.
RevisionHistory compile_revisions(const History& history);

// Formats a key for messages: `key "a"`.
std::string key_name(const RevisionHistory& history, KeyId key);
// Returns a copy of the watch's operation that keeps only the responses next to `revision`.
Operation watch_around(const Watch& watch, Revision revision);

}  // namespace faultrig::revisions
