// The state-based CRDTs of crdt_store. Merging is commutative, associative and idempotent (Shapiro,
// Preguica, Baquero, Zawirski, "A comprehensive study of Convergent and Commutative Replicated Data
// Types", 2011, section 3). An update is a small state of the same type, called a delta (Almeida,
// Shoker, Baquero, "Delta state replicated data types", 2018).
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "targets/kit/cluster_node.hpp"

namespace faultrig::crdt_store {

using ReplicaCounts =
    std::map<Place, std::int64_t>;           // a count per replica; each changes only its own
using Tag = std::pair<Place, std::int64_t>;  // identifies an update: its origin and its number

// Returns that replica's count, or 0 if it has none.
std::int64_t slot(const ReplicaCounts& slots, Place place);

// A PN-counter: two counters that only grow.
struct Counter {
  ReplicaCounts up;
  ReplicaCounts down;
  std::int64_t value() const;
  static constexpr auto fields =
      std::tuple(field("down", &Counter::down), field("up", &Counter::up));
};

struct Version {
  Value value;
  Tag written;         // the writer and its Lamport timestamp
  ReplicaCounts seen;  // version vector: the latest timestamp observed from each replica
  static constexpr auto fields =
      std::tuple(field("seen", &Version::seen), field("value", &Version::value),
                 field("written", &Version::written));
};
// An LWW-register holds one version, and a multi-value register holds all concurrent ones. They are
// sorted by timestamp, then by replica.
using Register = std::vector<Version>;

// An observed-remove set: a removal affects only the tags it has seen, so a concurrent add wins.
struct OrSet {
  std::map<Tag, Value> present;
  std::set<Tag> removed;
  static constexpr auto fields =
      std::tuple(field("present", &OrSet::present), field("removed", &OrSet::removed));
};

struct Objects {
  static constexpr std::string_view type = "objects";
  Counter counter;
  std::set<Value> elements;  // a G-set
  std::map<Value, Register> registers;
  std::set<Value> deleted;  // tombstones: register keys form a 2P-set, so they never come back
  std::map<Value, OrSet> or_sets;
  static constexpr auto fields =
      std::tuple(field("bags", &Objects::or_sets), field("counter", &Objects::counter),
                 field("deleted", &Objects::deleted), field("elements", &Objects::elements),
                 field("registers", &Objects::registers));
  bool is_empty() const;
};

// How states are merged; all but the first are planted bugs.
struct MergeRules {
  bool keeps_all_versions = false;
  bool sums_slots = false;
  bool removes_unobserved = false;
};

void merge(Objects& mine, const Objects& theirs, const MergeRules& rules);
// Returns the part of `theirs` that would change `mine` in a merge.
Objects missing_delta(const Objects& theirs, const Objects& mine, const MergeRules& rules);

}  // namespace faultrig::crdt_store
