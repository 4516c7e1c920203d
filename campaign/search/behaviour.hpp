// Summarizes a run as a set of coverage features: which event followed which, on one node and
// across nodes; how a logged number compared with those of other nodes (two candidates in one term)
// and with the node's earlier ones (a second vote in one term); and which events occurred under
// which faults.
//
// Two runs with the same features behaved much alike, whatever their times and values, so the
// number of features measures the coverage of a search or a suite. Source: the happens-before
// summaries of Meng et al., "Greybox Fuzzing of Distributed Systems" (Mallory), CCS 2023; here
// without a window, and with numbers. Cost: about 100 ns per event.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/faults/fault_injector.hpp"
#include "runner/hints/sightings.hpp"

namespace faultrig {

using Feature = std::uint32_t;  // a hash

// Returns the run's distinct features in order of appearance. Events that nodes log constantly are
// ignored.
std::vector<Feature> coverage_features(const RunNotes& notes,
                                       const std::vector<FaultRecord>& faults);

}  // namespace faultrig
