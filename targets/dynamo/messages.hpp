// The messages between dynamo nodes. A request carries an id that is specific to the sender's
// incarnation, and the reply repeats it. Comparing Merkle trees is stateless: each message holds
// everything that its reply depends on.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <variant>
#include <vector>

#include "harness/node/hashing.hpp"
#include "targets/dynamo/merkle_tree.hpp"
#include "targets/dynamo/ring.hpp"
#include "targets/dynamo/versions.hpp"

namespace faultrig::dynamo {

// A coordinator's request for the receiver's versions of the key, including hints.
struct Fetch {
  static constexpr std::string_view type = "fetch";
  std::int64_t id = 0;
  Value key;
  static constexpr auto fields = std::tuple(field("id", &Fetch::id), field("key", &Fetch::key));
};
struct Fetched {
  static constexpr std::string_view type = "fetched";
  std::int64_t id = 0;
  Versions versions;
  Stamp clock = 0;  // an upper bound on all timestamps that the sender has seen
  static constexpr auto fields =
      std::tuple(field("id", &Fetched::id), field("clock", &Fetched::clock, 0, largest_heard),
                 field("versions", &Fetched::versions));
};
// Asks the receiver to merge the versions into its replica, or to keep them as a hint.
struct Store {
  static constexpr std::string_view type = "store";
  std::int64_t id = 0;
  Value key;
  Versions versions;
  std::optional<NodeIndex> owner = {};  // the intended owner, if this is a hint
  static constexpr auto fields =
      std::tuple(field("id", &Store::id), field("key", &Store::key),
                 field("versions", &Store::versions), field("owner", &Store::owner));
};
struct Stored {  // acknowledges a Store once it is durable
  static constexpr std::string_view type = "stored";
  std::int64_t id = 0;
  static constexpr auto fields = std::tuple(field("id", &Stored::id));
};
// Hashes of some tree nodes of one level; the answer holds those of the children of the ones that
// differ, or the entries of the leaves.
struct TreeHashes {
  static constexpr std::string_view type = "tree_hashes";
  std::size_t level = 0;
  std::vector<std::pair<std::size_t, std::uint64_t>> hashes;  // (index in the level, hash)
  static constexpr auto fields =
      std::tuple(field("level", &TreeHashes::level, 0, MerkleTree::leaf_level),
                 field("hashes", &TreeHashes::hashes, INT64_MIN, INT64_MAX));
};
// The entries of some leaves. The reply holds the receiver's entries that differ.
struct LeafEntries {
  static constexpr std::string_view type = "leaf_entries";
  std::set<std::size_t> leaves;  // empty in an answer, which is not answered
  std::map<Value, Versions> entries;
  static constexpr auto fields =
      std::tuple(field("leaves", &LeafEntries::leaves, 0, MerkleTree::leaves - 1),
                 field("entries", &LeafEntries::entries));
};
// Asks the receiver to apply the tombstone to any copies that it has of the key.
struct Entomb {
  static constexpr std::string_view type = "entomb";
  std::int64_t id = 0;
  Value key;
  Versions tombstone;
  static constexpr auto fields = std::tuple(field("id", &Entomb::id), field("key", &Entomb::key),
                                            field("tombstone", &Entomb::tombstone));
};
// Confirms that the sender's disk no longer has anything that the tombstone deletes.
struct Entombed {
  static constexpr std::string_view type = "entombed";
  std::int64_t id = 0;
  static constexpr auto fields = std::tuple(field("id", &Entombed::id));
};
// Announces that the tombstone may be dropped, since no node has anything that it deletes.
struct Collected {
  static constexpr std::string_view type = "collected";
  Value key;
  Versions tombstone;
  static constexpr auto fields =
      std::tuple(field("key", &Collected::key), field("tombstone", &Collected::tombstone));
};
// Gossips the sender's view of the membership.
struct MembersAre {
  static constexpr std::string_view type = "members_are";
  Members members;
  static constexpr auto fields =
      std::tuple(field("members", &MembersAre::members, 0, largest_heard));
};

using PeerMessage = std::variant<Fetch, Fetched, Store, Stored, TreeHashes, LeafEntries, Entomb,
                                 Entombed, Collected, MembersAre>;

using PeerBody = StructBody<PeerMessage>;

}  // namespace faultrig::dynamo

// Wraps a peer message and hashes it. It is specialised so that the hash matches stored runs.
template <>
faultrig::StructBody<faultrig::dynamo::PeerMessage>::StructBody(dynamo::PeerMessage message);
