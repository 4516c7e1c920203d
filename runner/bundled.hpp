// Finds the programs, manifests and plans that ship with faultrig, relative to its executable.
//
// The executable is PREFIX/libexec/faultrig/faultrig if it is installed, and otherwise
// PREFIX/bin/faultrig. Targets are in
// PREFIX/share/faultrig/targets/NAME/{target.toml,plans/*.toml}.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"

namespace faultrig {

// Returns the folder of faultrig's own programs, which is {bin} in a manifest.
std::filesystem::path programs_folder();

// Returns PREFIX/share/faultrig, which holds the targets, kits and labs.
std::filesystem::path share_folder();

// Returns the folder with the bundled manifests and plans, and the script that fetches packages.
std::filesystem::path targets_folder();

// The sorted names of the subfolders that have this file. None if `parent` does not exist.
std::vector<std::string> subfolders_with(const std::filesystem::path& parent, const char* file);

// Returns the sorted names of the bundled targets.
std::vector<std::string> bundled_targets();
// Loads the manifest for a bundled name, the path of a target.toml, or a program
// (runner/program_target.hpp). Throws UsageError, suggesting the closest name, if there is none.
TargetManifest find_target(const std::string& name_or_path);
// Like `find_target`, but includes the secrets among a program's arguments, which only a run needs.
TargetManifest find_target_to_run(const std::string& name_or_path);

// Returns the sorted names of the bundled plans, such as "raft_kv/demo".
std::vector<std::string> bundled_plans();
// Loads a plan by its bundled name or its path. Throws UsageError, suggesting the closest name, if
// there is none.
RunPlan find_plan(const std::string& name_or_path, TargetComes target = TargetComes::in_the_plan);

}  // namespace faultrig
