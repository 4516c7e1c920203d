// Finds a replica that has stopped following, where the workload allows stale reads.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "checkers/history/history.hpp"
#include "harness/faults/fault_injector.hpp"

namespace faultrig {

// Returns a node whose last reads kept missing accepted writes and showed no new one, while no
// fault was active. Every write must have a value of its own.
std::optional<std::string> find_frozen_replica(std::span<const Operation> operations,
                                               std::span<const FaultRecord> faults);

}  // namespace faultrig
