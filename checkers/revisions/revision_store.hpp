// The sequential model of a revisioned key-value store, with an undo log for backtracking.
//
// It follows etcd's API guarantees: a request that changes anything creates exactly one revision.
// A key's version counts its puts since it was created. Revoking a lease deletes its keys.
// Cost: O(log keys) for each key that a request writes or returns.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checkers/revisions/revision_history.hpp"

namespace faultrig::revisions {

struct StoredValue {
  ValueId value = 0;
  Revision revision = 0;
  std::int64_t version = 0;
  std::int64_t lease = 0;
  const Operation* writer = nullptr;
};

struct KeyChange {
  KeyId key = 0;
  std::optional<StoredValue> before, after;
};

// An incremental hash of a set of items. It has 128 bits, so that two states of a search never
// collide in practice.
struct Fingerprint {
  std::uint64_t low = 0, high = 0;

  // Adds an item, or removes it again.
  void toggle(std::initializer_list<std::int64_t> item);
  friend auto operator<=>(const Fingerprint&, const Fingerprint&) = default;
};

class RevisionStore {
 public:
  // How the response to a request differs from the model's.
  struct Mismatch {
    std::string text;
    const Operation* writer = nullptr;  // of the value that the model holds
  };

  // States that differ only in values that no client saw have one fingerprint.
  RevisionStore(const RevisionHistory& history, std::vector<bool> is_value_seen);

  // Applies the request, whose changes get `revision` and are appended to `changes`. Returns how
  // the recorded request or response contradicts the model, or nullopt. After a mismatch the caller
  // must undo.
  std::optional<Mismatch> run(const Request& request, Revision revision,
                              std::vector<KeyChange>& changes);

  const StoredValue* find(KeyId key) const;
  // Returns whether a client saw the stored revision and, where recorded, its value and version.
  static bool matches(const KeyValue& seen, const StoredValue& stored);
  // These format a value for messages: `3 (revision 7, version 2)`, or `nothing`.
  std::string describe(const KeyValue& seen) const;
  std::string describe(const StoredValue* stored) const;

  // Returns the current position in the undo log, for `undo_to`.
  std::size_t mark() const { return undo_.size(); }
  void undo_to(std::size_t mark);
  const Fingerprint& fingerprint() const { return fingerprint_; }

 private:
  struct Undo {
    KeyId key = 0;
    std::optional<StoredValue> before;
    std::int64_t revoked_lease = 0;  // if not 0, the entry is about this lease and no key
  };

  // Applies one put or delete, appending to `changes`, or checks one range read. Returns how the
  // step contradicts the model, or nullopt if it does not.
  std::optional<Mismatch> run_step(const Step& step, const Request& request, Revision revision,
                                   std::vector<KeyChange>& changes);
  // Returns the first difference between a range read's result and the store, or nullopt if none.
  std::optional<Mismatch> compare_range(const Step& step) const;
  // Deletes the keys of the lease that the request revokes, and appends that to `changes`. If the
  // lease is never granted again, later puts that use it become mismatches.
  void revoke(const Request& request, std::vector<KeyChange>& changes);
  // Sets or deletes a key, and records that in the undo log and in `changes`.
  void change(KeyId key, const std::optional<StoredValue>& after, std::vector<KeyChange>& changes);
  // Sets or deletes a key without recording it.
  void assign(KeyId key, const std::optional<StoredValue>& value);
  // Adds a value to the key counts, leases and fingerprint (`sign` 1), or removes it (-1).
  void account_for(KeyId key, const StoredValue& stored, int sign);
  // Returns how many existing keys sort before `end`.
  std::int64_t keys_below(KeyId end) const;

  const RevisionHistory& history_;
  std::vector<bool> is_value_seen_;
  std::map<KeyId, StoredValue> values_;
  std::vector<std::int32_t> counts_;                   // a Fenwick tree over the keys that exist
  std::set<std::pair<std::int64_t, KeyId>> attached_;  // lease and key
  std::set<std::int64_t> revoked_;
  std::vector<Undo> undo_;
  Fingerprint fingerprint_;
};

}  // namespace faultrig::revisions
