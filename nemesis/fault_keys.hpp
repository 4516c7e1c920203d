// The keys of [nemesis], of its tables for families of faults, and of the steps of its script. The
// parameters of each kind come from harness/faults/fault_catalog.hpp.
#pragma once

#include <string_view>

#include "harness/plan/keys/key.hpp"

namespace faultrig::declared {

const Key& nemesis_options();  // the plain values, without `faults`
const Key& fault_families();   // one table for each family, and one for the swarm
const Key& fault_step(std::string_view kind);
const Key& wait_step();
// All of the above in one table.
Key nemesis();

}  // namespace faultrig::declared
