// Which servers have which key, as rules without I/O. Each server has some points on a ring. A key
// belongs to the server of the next point, unless that one is full; then it goes on to the next.
// No server gets more than `load_percent` of the mean, rounded up. The spare copy lies on the next
// other server. Cost: keys times points at worst.
//
// Source: Karger et al., "Consistent Hashing and Random Trees" (1997); Mirrokni, Thorup,
// Zadimoghaddam, "Consistent Hashing with Bounded Loads" (2018).
#pragma once

#include <cstdint>
#include <vector>

#include "targets/hash_ring/bugs.hpp"
#include "targets/hash_ring/options.hpp"

namespace faultrig::hash_ring {

using Server = std::int64_t;  // from 1
inline constexpr Server no_server = 0;

struct Placement {
  std::vector<Server> owners, spares;  // by key; no spare where there is one server
  std::int64_t passed_on = 0;          // keys whose first server was full
};

// `servers` rise, and there is one at least. Only a planted bug looks at `life`.
Placement place_keys(const Config& shape, const std::vector<Server>& servers, BugSet bugs,
                     std::uint64_t life);

}  // namespace faultrig::hash_ring
