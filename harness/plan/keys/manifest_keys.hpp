// The keys of a manifest. Those of [client], [workload] and [kubernetes] are declared by the layers
// that read them.
#pragma once

#include "harness/plan/keys/key.hpp"

namespace faultrig::declared {

inline constexpr int max_nodes = 99;

const Key& manifest();
// The two forms of [services.NAME].
const Key& recipe_service();
const Key& command_service();
// The table forms of an entry of [vary] and of [invariants].
const Key& varied_range();
const Key& sql_invariant();

}  // namespace faultrig::declared
