// Scripts that a plan, a manifest or a flag names beside itself, and the copies that a run folder
// keeps of those of its plan, so that it can be checked and repeated when they have changed.
#pragma once

#include <filesystem>
#include <string>

#include "checkers/script.hpp"
#include "harness/plan/options.hpp"
#include "harness/plan/plan.hpp"
#include "harness/store.hpp"

namespace faultrig {

// Relative to the file in which the name stands; of a flag, to where the program was started.
// Throws UsageError with that place for a file that cannot be read.
ScriptFile read_named_script(const std::string& name, const SourcePlace& place);

// Writes the scripts that the plan names into the folder, and returns the plan that names them
// there. Throws EnvironmentError.
RunPlan keep_scripts(const RunPlan& plan, const std::filesystem::path& folder);

}  // namespace faultrig
