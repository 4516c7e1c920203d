// Loads the Lua scripts that a plan, a manifest or a flag refers to. A run folder keeps copies of
// its plan's scripts, so that the run can be checked and repeated after the originals have changed.
#pragma once

#include <filesystem>
#include <string>

#include "checkers/script.hpp"
#include "harness/plan/options.hpp"
#include "harness/plan/plan.hpp"
#include "harness/store.hpp"

namespace faultrig {

// Reads a script. `name` is relative to the file that mentions it, or to the working directory if
// it comes from a flag. Throws UsageError at `place` if the script cannot be read.
ScriptFile read_named_script(const std::string& name, const SourcePlace& place);

// Copies the plan's scripts into `folder`, and returns a plan that refers to the copies. Throws
// EnvironmentError.
RunPlan keep_scripts(const RunPlan& plan, const std::filesystem::path& folder);

}  // namespace faultrig
