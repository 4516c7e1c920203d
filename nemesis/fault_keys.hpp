// The keys of [nemesis], of its tables for families of faults, and of the steps of its script. The
// parameters of each kind come from harness/faults/fault_catalog.hpp.
#pragma once

#include <string_view>

#include "harness/plan/keys/key.hpp"

namespace faultrig::declared {

// Returns the schema of the plain options in [nemesis], without `faults` and the nested tables.
const Key& nemesis_options();
// Returns the schema of the tables in [nemesis]: one for each fault family, and one for the swarm.
const Key& fault_families();
// Returns the schema of a [[nemesis.script]] step that injects this kind of fault.
const Key& fault_step(std::string_view kind);
// Returns the schema of a [[nemesis.script]] step that waits for a condition.
const Key& wait_step();
// Returns the schema of the whole table [nemesis], including the fault families and the script.
Key nemesis();

}  // namespace faultrig::declared
