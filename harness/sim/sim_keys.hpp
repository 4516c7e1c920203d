// The keys of a plan's [sim].
#pragma once

#include "harness/plan/keys/key.hpp"

namespace faultrig::declared {

const Key& sim_backend();

}  // namespace faultrig::declared
