// Consistent hashing. Each member has several positions on the ring (virtual nodes). The distinct
// members clockwise from a key form its preference list. The first N are its owners, and the rest
// stand in, in order, for unreachable owners.
//
// Source: Karger et al., consistent hashing (1997); Dynamo, sections 4.2 and 4.3. A member that
// joins or leaves moves only the keys next to its positions.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "harness/node/node.hpp"
#include "targets/dynamo/versions.hpp"

namespace faultrig::dynamo {

// How often each node has left or joined; an odd count means that it is not a member. Any node
// accepts a change and gossips it, and the higher count wins (Dynamo, section 4.8). All nodes
// gossip and may coordinate, but only members own keys.
using Members = std::vector<std::int64_t>;

inline bool is_member(const Members& members, NodeIndex node) { return members[node] % 2 == 0; }
// Returns the number of current members.
inline std::int64_t count_of(const Members& members) {
  return std::ranges::count_if(members, [](std::int64_t changes) { return changes % 2 == 0; });
}
// Returns whether `one` has a membership change that `other` lacks.
inline bool knows_more(const Members& one, const Members& other) {
  return !std::ranges::equal(one, other, std::ranges::less_equal());
}
// Merges another view of the membership into `members`; each node's higher change count wins.
inline void merge(Members& members, const Members& others) {
  std::ranges::transform(members, others, members.begin(), std::ranges::max);
}

class Ring {
 public:
  Ring() = default;
  Ring(const std::vector<NodeName>& nodes, const Members& members, std::int64_t virtual_nodes)
      : members_(count_of(members)) {
    for (NodeIndex node = 0; node < nodes.size(); ++node) {
      const std::uint64_t name = stable_hash(std::string_view(nodes[node]));
      for (std::int64_t place = 0; is_member(members, node) && place < virtual_nodes; ++place) {
        places_.emplace_back(combine(name, static_cast<std::uint64_t>(place)), node);
      }
    }
    std::ranges::sort(places_);
  }

  // Returns the key's preference list: all members in ring order, owners first. Cost: it walks the
  // ring until it has met them all.
  std::vector<NodeIndex> order(const Value& key) const {
    std::vector<NodeIndex> order;
    order.reserve(static_cast<std::size_t>(members_));
    const std::uint64_t at = combine(stable_hash(key), 0);
    auto place = std::ranges::lower_bound(places_, std::pair(at, NodeIndex{0}));
    while (std::ssize(order) < members_) {
      if (place == places_.end()) place = places_.begin();
      const NodeIndex node = (place++)->second;
      if (std::ranges::find(order, node) == order.end()) order.push_back(node);
    }
    return order;
  }

 private:
  std::vector<std::pair<std::uint64_t, NodeIndex>> places_;  // sorted
  std::int64_t members_ = 0;
};

}  // namespace faultrig::dynamo
