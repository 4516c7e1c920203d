// Finds keys of the workload `delete` that were lost in the middle of a run. Its checker looks only
// at the final reads, by which time a later write or delete has usually hidden such a loss.
//
// Cost: O(n log n) for n operations, and a pass over a key's writes for each such read.
#pragma once

#include <span>

#include "checkers/history/history.hpp"

namespace faultrig {

// Returns a read that found no value after an acknowledged write and before any delete of its key.
// Returns null if there is none, or if the store is seen to apply writes late, so that the value
// may only not have arrived yet.
const Operation* find_vanished_key(std::span<const Operation> operations);

}  // namespace faultrig
