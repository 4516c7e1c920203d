// The keys of [workload]: each workload's own options, and those that all of them have.
#pragma once

#include <string_view>

#include "harness/plan/keys/key.hpp"

namespace faultrig::declared {

// Returns the schema of all options of the named built-in workload.
const Key& workload(std::string_view name);
// Returns the schema of the options that every built-in workload has.
const Key& any_workload();
// Returns the schema of the options of a workload written in Lua.
const Key& lua_workload();
// Returns the schema of [[workload.script]], which lists fixed operations.
const Key& operation_script();

}  // namespace faultrig::declared
