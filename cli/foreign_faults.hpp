// What another tool's nemesis says it did, as faults that a story can place: "start-partition from
// 3.2 s to 9.9 s: majority".
//
// A nemesis tells each action twice, when it begins and when it is done, and undoes what it did by
// another action: :start by :stop, :start-partition by :stop-partition, :kill by :start, :pause by
// :resume, whatever changes a clock by :reset-clock. An action of which nothing is known that
// undoes it lasted from its first event to its second. Nothing is known of nodes or evidence, and
// nothing is made up. Cost: linear in events, times the few that are active.
#pragma once

#include <span>
#include <vector>

#include "checkers/history/foreign/event.hpp"
#include "harness/faults/fault_injector.hpp"

namespace faultrig {

std::vector<FaultRecord> faults_of_nemesis(std::span<const NemesisEvent> events);

}  // namespace faultrig
