// Finds when a counter went wrong, which can be long before the read that proves it.
#pragma once

#include <optional>
#include <span>

#include "checkers/history/history.hpp"

namespace faultrig {

// Two consecutive reads of a counter on one node.
struct CounterDrift {
  const Operation* last_right = nullptr;
  const Operation* first_wrong = nullptr;
};

// Looks at the reads on the node and key of `wrong_read`, up to that one. A read is right if it is
// within the bounds of a linearizable counter that starts at 0. It is skipped if a wrong read
// began before it ended, since a slow read has wide bounds. Returns nullopt if no read is right.
std::optional<CounterDrift> find_counter_drift(std::span<const Operation> operations,
                                               const Operation& wrong_read);

// The same for a counter whose reads may be stale: the first read that is lower than the one before
// it, although no add is negative.
std::optional<CounterDrift> find_counter_fall(std::span<const Operation> operations,
                                              const Operation& wrong_read);

}  // namespace faultrig
