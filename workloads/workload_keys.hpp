// The keys of [workload]: each workload's own options, and those that all of them have.
#pragma once

#include <string_view>

#include "harness/plan/keys/key.hpp"

namespace faultrig::declared {

// All options of a built-in workload.
const Key& workload(std::string_view name);
// Those among them that every built-in workload has.
const Key& any_workload();
const Key& lua_workload();
// [[workload.script]]
const Key& operation_script();

}  // namespace faultrig::declared
