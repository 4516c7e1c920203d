// The versions of a key. Each has its writer's causal context, and superseded versions are dropped.
// A deletion is also a version, called a tombstone.
//
// A version is identified by a dot, (actor, counter): it is the counter-th version of the key that
// the actor created. An actor is one incarnation of a node, so no dot is reused even if a restart
// loses the counters.
//
// The conflict rule decides which version supersedes another. Under `siblings` and `merge`, a
// version supersedes those in its context, and concurrent versions are all kept (Dynamo, section
// 4.4). `merge` differs only in showing clients the union of the sets. Under `lww`, the higher
// timestamp wins, and then the higher dot. Merging is associative, commutative and idempotent under
// each rule.
//
// Source: DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store" (SOSP 2007), section
// 4.4; dots: Preguica et al., "Dotted Version Vectors" (2010).
#pragma once

#include <compare>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "targets/kit/fields.hpp"

namespace faultrig::dynamo {

using NodeIndex = std::size_t;  // an index into the cluster's list of nodes
using Actor = std::int64_t;
using Counter = std::int64_t;  // from 1

inline constexpr std::int64_t most_nodes = 1024;
// The upper bound for counts and timestamps, low enough to add two. Received values are limited to
// half of it, so that whatever a node derives from them is still valid on disk.
inline constexpr std::int64_t largest_number = std::int64_t{1} << 53;
inline constexpr std::int64_t largest_heard = largest_number / 2;

// Returns the id under which incarnation `life` of a node appears in version vectors.
constexpr Actor actor_of(NodeIndex node, std::int64_t life) {
  return life * most_nodes + static_cast<std::int64_t>(node);
}

struct Dot {
  Actor actor = 0;
  Counter counter = 0;
  friend auto operator<=>(const Dot&, const Dot&) = default;
};

// A causal context: the exact set of a key's versions that someone has seen. It stores ranges of
// counters, so it is a version vector if there are no gaps. Gaps are preserved, so an unseen
// version is never mistaken for a superseded one. Cost: linear in the ranges.
class Context {
 public:
  bool covers(const Dot& dot) const { return has({dot.actor, dot.counter, dot.counter}); }
  bool covers(const Context& other) const;
  void add(const Dot& dot) { add_run({dot.actor, dot.counter, dot.counter}); }
  void add(const Context& other);
  // Drops ranges from the front until at most `runs` are left.
  void cut_to(std::size_t runs);

  std::uint64_t digest() const;
  // Encodes the context as a list of counter ranges: [[actor, first, last], ...].
  Value to_value() const { return field_value(runs_); }
  static std::optional<Context> from_value(const Value& value);

  friend bool operator==(const Context&, const Context&) = default;

 private:
  using Run = std::tuple<Actor, Counter, Counter>;  // actor, first counter, last counter
  // Returns whether the context contains this whole range of one actor's counters.
  bool has(const Run& wanted) const;
  // Adds a range of one actor's counters, and merges it with the ranges that it touches or
  // overlaps.
  void add_run(Run run);

  std::vector<Run> runs_;  // sorted and disjoint
};

enum class Conflict { siblings, lww, merge };
using Stamp = std::int64_t;  // a timestamp, from 1

struct Version {
  Dot dot;
  Context past;  // what its writer had seen of the key
  Stamp stamp = 0;
  bool is_tombstone = false;
  Value value;               // nil for a tombstone
  std::uint64_t digest = 0;  // cached hash of the fields above

  // Creates a version whose causal past is `seen`. Without `contents` it is a tombstone.
  Version(Dot name, Context seen, Stamp time, std::optional<Value> contents);
  std::string to_string() const;  // "3.2=5" or "4.1=deleted"
};

// Versions are immutable, so stores, hints and messages share one object.
using SharedVersion = std::shared_ptr<const Version>;

// Returns whether `one` replaces `other`: under `lww` by a higher timestamp and then dot, and
// otherwise by having `other` in its causal past.
bool supersedes(const Version& one, const Version& other, Conflict conflict);

// Returns the sorted union of sibling sets. A value that is not a list counts as empty.
Value union_of(const std::vector<Value>& sets);

// A set of siblings: versions of which none supersedes another. Cost: quadratic in their number,
// which is small.
class Versions {
 public:
  Versions() = default;
  explicit Versions(SharedVersion only) : versions_{std::move(only)} {}

  // Adds the version and drops those that it supersedes. Does nothing if it is already covered.
  void add(const SharedVersion& version, Conflict conflict);
  void add(const Versions& other, Conflict conflict);
  // Returns whether the set has this version or one that supersedes it.
  bool covers(const Version& version, Conflict conflict) const;
  // Returns whether every version of `other` is in this set or superseded by one in it.
  bool covers(const Versions& other, Conflict conflict) const;
  bool empty() const { return versions_.empty(); }
  std::size_t size() const { return versions_.size(); }
  auto begin() const { return versions_.begin(); }
  auto end() const { return versions_.end(); }
  const SharedVersion& front() const { return versions_.front(); }
  // Returns whether the set is non-empty and has only tombstones.
  bool is_deleted() const;
  std::vector<Value> values() const;  // without tombstones, ordered by dot
  // Returns the causal context that covers all these versions and everything their writers had
  // seen.
  Context context() const;
  Stamp latest_stamp() const;    // 0 if empty
  std::uint64_t digest() const;  // 0 if empty
  std::string to_string() const;
  Value to_value() const;
  // Returns nullopt if the value is malformed or has a timestamp above `latest`.
  static std::optional<Versions> from_value(const Value& value, Stamp latest = largest_heard);

  friend bool operator==(const Versions& a, const Versions& b) { return a.digest() == b.digest(); }

 private:
  std::vector<SharedVersion> versions_;  // sorted by dot
};

}  // namespace faultrig::dynamo
