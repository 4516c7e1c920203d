// A node's durable state and its disk format, which is one record file
// (targets/kit/record_file.hpp). Each record holds the full value of one item: a copy of a key, the
// membership, or the node's incarnation and clock. An item's last record wins, so a write appends
// one record. The file is rewritten when most of it is obsolete.
//
// Payload: a tag, then fields as in targets/kit/value_bytes.hpp. Versions and members are written
// as the values that messages carry.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "targets/dynamo/ring.hpp"
#include "targets/dynamo/versions.hpp"
#include "targets/kit/record_file.hpp"

namespace faultrig::dynamo {

inline constexpr const char* file_name = "dynamo.log";

// Identifies a copy of a key: the node's own replica, or a hint that it keeps for another node.
struct Slot {
  std::optional<NodeIndex> owner;  // the node that the hint is for; nullopt for the own replica
  Value key;
  friend auto operator<=>(const Slot&, const Slot&) = default;
};
// The versions in one slot, in memory and on disk.
struct Copy {
  Versions now;
  Versions safe;        // the versions known to be durable
  PersistId batch = 0;  // the disk write that makes `now` durable
};
using Copies = std::map<Slot, Copy>;  // own replicas sort before hints

// Everything that a node persists.
struct Kept {
  std::int64_t life = 0;  // the incarnation number
  Stamp clock = 0;        // an upper bound on all timestamps that this node has seen
  Members members;
  Copies copies = {};
  std::size_t records = 0;  // the number of records in the file

  // Returns how many copies are hints.
  std::int64_t hints() const { return std::distance(copies.lower_bound({0, {}}), copies.end()); }
  // Returns the copy in the slot, or an empty one.
  const Copy& at(const Slot& slot) const;
  // Returns the key's existing slots: the own replica first, then hints by owner.
  std::vector<Slot> slots_of(const Value& key) const;
};

// Appends a record with the node's incarnation and clock.
void append_identity(std::string& out, const Kept& kept);
void append_members(std::string& out, const Members& members);
// Appends a log record with all versions of one replica or hint. Empty `versions` remove that copy.
void append_copy(std::string& out, const Slot& slot, const Versions& versions);

// Loads the longest valid prefix of any bytes into `kept`, and returns the torn tail, if any.
// `kept` must be empty except for `members`, which has an entry for each node. Throws
// std::runtime_error if the file is from a cluster of another size; it must then be neither used
// nor replaced.
std::optional<TornTail> recover(std::string_view bytes, Kept& kept);

}  // namespace faultrig::dynamo
