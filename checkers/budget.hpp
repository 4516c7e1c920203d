// The limits on the cost of a check. A check that exceeds them stops with an unknown verdict. They
// are counted in steps and bytes, not in seconds, so that a verdict does not depend on the host.
#pragma once

#include <cstddef>
#include <cstdint>

namespace faultrig {

struct CheckBudget {
  std::uint64_t steps = 200'000'000;         // model steps tried, over all keys
  std::size_t bytes = std::size_t{2} << 30;  // memory of the search's tables, over all threads
  unsigned threads = 2;                      // keys checked at a time; at least 1
};

}  // namespace faultrig
