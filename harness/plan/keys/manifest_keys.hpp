// The keys of a manifest. Those of [client], [workload] and [kubernetes] are declared by the layers
// that read them.
#pragma once

#include "harness/plan/keys/key.hpp"

namespace faultrig::declared {

inline constexpr int max_nodes = 99;

// Returns the schema of a manifest, target.toml.
const Key& manifest();
// Returns the schema of a [services.NAME] that runs a bundled target.
const Key& recipe_service();
// Returns the schema of a [services.NAME] that has its own command.
const Key& command_service();
// Returns the schema of an entry of [vary] that gives `min` and `max`.
const Key& varied_range();
// Returns the schema of an entry of [invariants] that is written as a table.
const Key& sql_invariant();

}  // namespace faultrig::declared
