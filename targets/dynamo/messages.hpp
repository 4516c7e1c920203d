// What dynamo nodes say to each other. Requests carry an id of the sender's life, and answers
// repeat it. Comparing trees is a game of two that needs no memory: each message holds all that its
// answer depends on.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <variant>
#include <vector>

#include "harness/node/hashing.hpp"
#include "targets/dynamo/ring.hpp"
#include "targets/dynamo/versions.hpp"

namespace faultrig::dynamo {

// A hash tree over the keys that two nodes both keep, for finding out with few words where they
// differ: equal roots, equal contents; below different nodes the difference is sought on (Dynamo,
// section 4.7; Merkle, 1987).
//
// Keys are spread over `leaves` by their hashes; a leaf is the sum of the hashes of its entries, so
// a change costs O(1), and an inner node is made from its leaves when it is asked for.

class MerkleTree {
 public:
  static constexpr std::size_t fan_out = 8;
  static constexpr std::size_t leaf_level = 2;
  static constexpr std::size_t leaves = fan_out * fan_out;

  // By other bits than those that the ring looks at.
  static std::size_t leaf_of(const Value& key) { return combine(stable_hash(key), 1) % leaves; }
  // So many nodes on a level; the root is level 0.
  static constexpr std::size_t width(std::size_t level) {
    return level == 0 ? 1 : fan_out * width(level - 1);
  }
  // The hash of an entry of the key is another one now; 0 stands for no entry.
  void replace(const Value& key, std::uint64_t before, std::uint64_t after) {
    sums_[leaf_of(key)] += after - before;
  }
  std::uint64_t at(std::size_t level, std::size_t place) const {
    if (level == leaf_level) return sums_[place];
    std::uint64_t hash = level;
    for (std::size_t child = 0; child < fan_out; ++child) {
      hash = combine(hash, at(level + 1, place * fan_out + child));
    }
    return hash;
  }

 private:
  std::array<std::uint64_t, leaves> sums_{};
};

}  // namespace faultrig::dynamo

namespace faultrig::dynamo {

// A coordinator asks for what the receiver has of the key, hints included.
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
  Stamp clock = 0;  // no stamp that the sender ever had is above it
  static constexpr auto fields =
      std::tuple(field("id", &Fetched::id), field("clock", &Fetched::clock, 0, largest_heard),
                 field("versions", &Fetched::versions));
};
// To be merged into the entry of the key, or kept as a hint for its owner.
struct Store {
  static constexpr std::string_view type = "store";
  std::int64_t id = 0;
  Value key;
  Versions versions;
  std::optional<NodeIndex> owner = {};  // the hint's
  static constexpr auto fields =
      std::tuple(field("id", &Store::id), field("key", &Store::key),
                 field("versions", &Store::versions), field("owner", &Store::owner));
};
struct Stored {  // and safe
  static constexpr std::string_view type = "stored";
  std::int64_t id = 0;
  static constexpr auto fields = std::tuple(field("id", &Stored::id));
};
// Hashes of some tree nodes of one level; the answer holds those of the children of the ones that
// differ, or the entries of the leaves.
struct TreeHashes {
  static constexpr std::string_view type = "tree_hashes";
  std::size_t level = 0;
  std::vector<std::pair<std::size_t, std::uint64_t>> hashes;  // (place, hash)
  static constexpr auto fields =
      std::tuple(field("level", &TreeHashes::level, 0, MerkleTree::leaf_level),
                 field("hashes", &TreeHashes::hashes, INT64_MIN, INT64_MAX));
};
// The entries of some leaves; the answer holds those in which the receiver has something else.
struct LeafEntries {
  static constexpr std::string_view type = "leaf_entries";
  std::set<std::size_t> leaves;  // empty in an answer, which is not answered
  std::map<Value, Versions> entries;
  static constexpr auto fields =
      std::tuple(field("leaves", &LeafEntries::leaves, 0, MerkleTree::leaves - 1),
                 field("entries", &LeafEntries::entries));
};
// Does the receiver have this tombstone, or nothing that it deletes?
struct Entomb {
  static constexpr std::string_view type = "entomb";
  std::int64_t id = 0;
  Value key;
  Versions tombstone;
  static constexpr auto fields = std::tuple(field("id", &Entomb::id), field("key", &Entomb::key),
                                            field("tombstone", &Entomb::tombstone));
};
struct Entombed {
  static constexpr std::string_view type = "entombed";
  std::int64_t id = 0;
  static constexpr auto fields = std::tuple(field("id", &Entombed::id));
};
// Nobody has anything that it deletes: it may be forgotten.
struct Collected {
  static constexpr std::string_view type = "collected";
  Value key;
  Versions tombstone;
  static constexpr auto fields =
      std::tuple(field("key", &Collected::key), field("tombstone", &Collected::tombstone));
};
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

// With a digest of its own: stored runs have it.
template <>
faultrig::StructBody<faultrig::dynamo::PeerMessage>::StructBody(dynamo::PeerMessage message);
