// What a key holds: versions, each with what its writer had seen, and none that another one of them
// supersedes. A deletion is a version too, a tombstone.
//
// A version is named by a dot, (actor, counter): the counter-th version of the key that the actor
// made. An actor is one life of a node: a node that starts again is a new one, so that no dot is
// given twice whatever its disk had of the counters.
//
// The conflict rule says which of two supersedes the other. `siblings` and `merge`: the one that
// was made after seeing the other, and of two that did not see each other both stay (Dynamo,
// section 4.4); `merge` differs only in what clients are shown, the union of the sets. `lww`: the
// one with the later stamp, of equal stamps the later dot. Merging is associative, commutative and
// idempotent under each.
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

using NodeIndex = std::size_t;  // place in the list of nodes
using Actor = std::int64_t;
using Counter = std::int64_t;  // from 1

inline constexpr std::int64_t most_nodes = 1024;
// Far beyond any real count or stamp, and sums of two of them still fit. What others say goes half
// as far, so that disks have room for what a node makes after it.
inline constexpr std::int64_t largest_number = std::int64_t{1} << 53;
inline constexpr std::int64_t largest_heard = largest_number / 2;

constexpr Actor actor_of(NodeIndex node, std::int64_t life) {
  return life * most_nodes + static_cast<std::int64_t>(node);
}

struct Dot {
  Actor actor = 0;
  Counter counter = 0;
  friend auto operator<=>(const Dot&, const Dot&) = default;
};

// Which versions of one key somebody has seen, exactly. It keeps runs of counters, so it is a
// version vector where nothing is missing, and stays exact where something is: a version that was
// never seen is never taken for one that was superseded. Cost: linear in the runs.
class Context {
 public:
  bool covers(const Dot& dot) const { return has({dot.actor, dot.counter, dot.counter}); }
  bool covers(const Context& other) const;
  void add(const Dot& dot) { add_run({dot.actor, dot.counter, dot.counter}); }
  void add(const Context& other);
  // Forgets runs from the front until at most so many are left.
  void cut_to(std::size_t runs);

  std::uint64_t digest() const;
  // [[actor, first, last], ...]
  Value to_value() const { return field_value(runs_); }
  static std::optional<Context> from_value(const Value& value);

  friend bool operator==(const Context&, const Context&) = default;

 private:
  using Run = std::tuple<Actor, Counter, Counter>;  // with the first and the last counter
  bool has(const Run& wanted) const;
  void add_run(Run run);

  std::vector<Run> runs_;  // sorted, apart
};

enum class Conflict { siblings, lww, merge };
using Stamp = std::int64_t;  // from 1

struct Version {
  Dot dot;
  Context past;  // what its writer had seen of the key
  Stamp stamp = 0;
  bool is_tombstone = false;
  Value value;               // nil of a tombstone
  std::uint64_t digest = 0;  // of all of the above, made once

  Version(Dot name, Context seen, Stamp time, std::optional<Value> contents);
  std::string to_string() const;  // "3.2=5" or "4.1=deleted", for people
};

// Immutable: one object in stores, hints and messages.
using SharedVersion = std::shared_ptr<const Version>;

bool supersedes(const Version& one, const Version& other, Conflict conflict);

// The union of sets that did not see each other, in order. What is no list has no elements.
Value union_of(const std::vector<Value>& sets);

// Cost: quadratic in the siblings, which are few.
class Versions {
 public:
  Versions() = default;
  explicit Versions(SharedVersion only) : versions_{std::move(only)} {}

  // Nothing happens when it was there already, or something that supersedes it.
  void add(const SharedVersion& version, Conflict conflict);
  void add(const Versions& other, Conflict conflict);
  // This version is there, or one that supersedes it.
  bool covers(const Version& version, Conflict conflict) const;
  bool covers(const Versions& other, Conflict conflict) const;
  bool empty() const { return versions_.empty(); }
  std::size_t size() const { return versions_.size(); }
  auto begin() const { return versions_.begin(); }
  auto end() const { return versions_.end(); }
  const SharedVersion& front() const { return versions_.front(); }
  bool is_deleted() const;            // only tombstones, at least one
  std::vector<Value> values() const;  // of what is not deleted, in the order of the dots
  Context context() const;            // all of them and all that they have seen
  Stamp latest_stamp() const;         // 0 of nothing
  std::uint64_t digest() const;       // 0 of nothing
  std::string to_string() const;      // for people
  Value to_value() const;
  static std::optional<Versions> from_value(const Value& value, Stamp latest = largest_heard);

  friend bool operator==(const Versions& a, const Versions& b) { return a.digest() == b.digest(); }

 private:
  std::vector<SharedVersion> versions_;  // sorted by dot
};

}  // namespace faultrig::dynamo
