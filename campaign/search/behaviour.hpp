// What a run was like, as a set of features: what followed what on a node and from node to node,
// how a number stood to that of other nodes (two candidates of one term) and to what the node
// itself had said before (a second vote of one term), and what was said under which faults.
//
// Two runs with the same features did much the same, whatever their times and values, so their
// number says how much a search or a suite has covered. Source: the summaries of what happened
// before what in Meng et al., "Greybox Fuzzing of Distributed Systems" (Mallory), CCS 2023; here
// without a window, and with numbers. Cost: some 100 ns a note.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/faults/fault_injector.hpp"
#include "runner/hints/sightings.hpp"

namespace faultrig {

using Feature = std::uint32_t;  // a hash

// In the order in which they were seen, each once. What nodes say all the time counts for nothing.
std::vector<Feature> behaviour_of(const RunNotes& notes, const std::vector<FaultRecord>& faults);

}  // namespace faultrig
