// From a plan to one that is small enough to be run in every order: a few operations, no fault but
// the crashes of the order, begun when the system serves.
//
// Three reads of three keys would show nothing, so some seeds are tried, and the first is taken
// whose operations change and read the same thing. Cost: some dozen short runs.
#pragma once

#include <string>
#include <vector>

#include "campaign/exhaustive/order_tree.hpp"
#include "experiment/simulated_run.hpp"

namespace faultrig {

struct SmallRun {
  ReadySimulation ready;                // its plan has all of an order but the steps
  std::vector<std::string> operations;  // as they are in one order: "c1 write 3"
};

// The operations of a script stay, however many they are. So does the seed where `keeps_seed`.
// Throws UsageError.
SmallRun small_run(const ReadySimulation& asked, int operations, OrderBounds bounds,
                   bool keeps_seed);

}  // namespace faultrig
