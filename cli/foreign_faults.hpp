// Converts the nemesis events of another tool's history into faults for the report:
// "start-partition from 3.2 s to 9.9 s: majority".
//
// A nemesis logs each action twice, at its invocation and its completion, and undoes it with
// another action: :start with :stop, :start-partition with :stop-partition, :kill with :start,
// :pause with :resume, and any clock change with :reset-clock. An action with no known counterpart
// lasts from its first event to its second. The affected nodes and the evidence are unknown and
// stay empty. Cost: linear in the events, times the few active faults.
#pragma once

#include <span>
#include <vector>

#include "checkers/history/foreign/event.hpp"
#include "harness/faults/fault_injector.hpp"

namespace faultrig {

// Pairs the start and stop events of a Jepsen-style nemesis into faults with start and end times.
std::vector<FaultRecord> faults_of_nemesis(std::span<const NemesisEvent> events);

}  // namespace faultrig
