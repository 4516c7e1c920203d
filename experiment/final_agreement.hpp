// Enforces `[convergence]` for counters and banks. Their own checkers allow each node any value
// that the updates with unknown outcomes explain, so they do not notice that the nodes differ.
//
// Such an update may also arrive between two final reads. Nodes therefore violate the deadline only
// if two different values are each read again a whole deadline later. See
// workloads/final_operations.hpp for that second round. Cost: linear in the history.
#pragma once

#include "experiment/checked_run.hpp"

namespace faultrig {

// Adds the verdict `convergence`, or a warning if no nodes could be compared. Unless
// `compares_final_values` holds for the run's plan, it only explains a verdict without a
// comparison.
void check_final_agreement(JudgedRun& run);

}  // namespace faultrig
