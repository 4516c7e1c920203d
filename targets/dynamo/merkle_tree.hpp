// A Merkle tree over the keys that two nodes share, to find their differences with little traffic.
// Equal hashes mean equal contents, so only differing subtrees are searched (Dynamo, section 4.7;
// Merkle, 1987).
//
// Keys are hashed to leaves. A leaf is the sum of its entries' hashes, so an update costs O(1).
// Inner nodes are computed on demand.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include "harness/node/hashing.hpp"

namespace faultrig::dynamo {

class MerkleTree {
 public:
  static constexpr std::size_t fan_out = 8;
  static constexpr std::size_t leaf_level = 2;
  static constexpr std::size_t leaves = fan_out * fan_out;

  // Returns the index of the leaf that holds the key. The hash differs from the ring's.
  static std::size_t leaf_of(const Value& key) { return combine(stable_hash(key), 1) % leaves; }
  // Returns the number of tree nodes on a level. The root is level 0.
  static constexpr std::size_t width(std::size_t level) {
    return level == 0 ? 1 : fan_out * width(level - 1);
  }
  // Updates the hash of the key's entry. A hash of 0 means no entry.
  void replace(const Value& key, std::uint64_t before, std::uint64_t after) {
    sums_[leaf_of(key)] += after - before;
  }
  // Returns the hash of one tree node.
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
