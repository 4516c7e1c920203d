// Chord's identifier circle. Nodes and keys are hashed to positions on it, and a key belongs to its
// successor: the first node at or after the key's position.
#pragma once

#include <cstdint>

#include "harness/node/hashing.hpp"

namespace faultrig::chord {

using Position = std::int64_t;
inline constexpr int ring_bits = 16;
inline constexpr Position ring_size = Position{1} << ring_bits;

// Hashes a node or a key to its position on the ring.
template <typename Thing>
Position position_of(const Thing& thing) {
  return static_cast<Position>(stable_hash(thing) % ring_size);
}

// Returns whether `it` lies in the clockwise interval (from, to]. If `from` equals `to`, the
// interval is the whole circle.
inline bool in_ring_interval(Position from, Position it, Position to) {
  const auto way = [&](Position there) {
    const Position length = (there - from + ring_size) % ring_size;
    return length == 0 ? ring_size : length;
  };
  return way(it) <= way(to);
}

}  // namespace faultrig::chord
