// The plainest fault that may do the work of another one, for shrinking.
//
// Nodes that are killed or stand still are out of reach of the others. If a failure needs only
// that, a cut shows it better: every program runs on untouched, and the network alone is to blame.
#pragma once

#include <cstddef>
#include <optional>

#include "harness/faults/fault_injector.hpp"
#include "harness/plan/options.hpp"

namespace faultrig {

// The step of a script that cuts off the nodes which `fault` has stopped, at the same time and for
// as long as its `step`. Nothing where it stops no programs, all of them, or one after the other.
std::optional<Options> cut_in_place_of(const FaultRecord& fault, const Options& step,
                                       std::size_t nodes);

}  // namespace faultrig
