// Who keeps a key. Each member stands at several places of a ring of hashes (virtual nodes), and
// the first N different members from the key's place on are its owners; those behind them stand in,
// in this order, while owners cannot be reached.
//
// Source: Karger et al., consistent hashing (1997); Dynamo, sections 4.2 and 4.3. A member that
// joins or leaves moves only the keys next to its places.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "harness/node/node.hpp"
#include "targets/dynamo/versions.hpp"

namespace faultrig::dynamo {

// How often each node has left or joined. A node that is out has an odd number. Joining and leaving
// are told to any node and spread from node to node; of two reports the later stands (Dynamo,
// section 4.8). All nodes take part in that and may coordinate; only members own keys.
using Members = std::vector<std::int64_t>;

inline bool is_member(const Members& members, NodeIndex node) { return members[node] % 2 == 0; }
inline std::int64_t count_of(const Members& members) {
  return std::ranges::count_if(members, [](std::int64_t changes) { return changes % 2 == 0; });
}
// Some report in `one` is later than that in `other`.
inline bool knows_more(const Members& one, const Members& other) {
  return !std::ranges::equal(one, other, std::ranges::less_equal());
}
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

  // All members in the order in which the ring meets them from the key on: owners first. Cost: it
  // walks the ring until it has met them all.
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
