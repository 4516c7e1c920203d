// Where the programs, manifests and plans that travel with faultrig lie, seen from its own binary.
//
// PREFIX/libexec/faultrig/faultrig when it is installed, else PREFIX/bin/faultrig, and
// PREFIX/share/faultrig/targets/NAME/{target.toml,plans/*.toml}.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"

namespace faultrig {

// The folder of faultrig's own programs; what {bin} in a manifest stands for.
std::filesystem::path programs_folder();

// PREFIX/share/faultrig: targets, kits, labs.
std::filesystem::path share_folder();

// Manifests, plans, and the script that fetches packages.
std::filesystem::path targets_folder();

// The sorted names of the subfolders that have this file. None if `parent` does not exist.
std::vector<std::string> subfolders_with(const std::filesystem::path& parent, const char* file);

// Names of the bundled targets, in order.
std::vector<std::string> bundled_targets();
// By bundled name, by the path of a target.toml, or a program (runner/program_target.hpp).
// UsageError with the nearest name.
TargetManifest find_target(const std::string& name_or_path);
// The same, with the secrets among a program's arguments, which only a run needs.
TargetManifest find_target_to_run(const std::string& name_or_path);

// "raft_kv/demo" ... in order.
std::vector<std::string> bundled_plans();
// By shipped name or by path. UsageError with the nearest name.
RunPlan find_plan(const std::string& name_or_path, TargetComes target = TargetComes::in_the_plan);

}  // namespace faultrig
