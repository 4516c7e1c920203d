// The keys of a plan's [sim].
#pragma once

#include "harness/plan/keys/key.hpp"

namespace faultrig::declared {

// Returns the schema of a plan's [sim] table.
const Key& sim_backend();

}  // namespace faultrig::declared
