// Reads a plan that is embedded in another TOML file.
#pragma once

#include <string>

#include "harness/plan/plan.hpp"
#include "harness/plan/toml_reader.hpp"

namespace faultrig {

// Reads a plan from parsed tables. Errors point to their locations in `file`.
RunPlan read_plan(const TomlTable& root, const std::string& file,
                  TargetComes target = TargetComes::in_the_plan);

}  // namespace faultrig
