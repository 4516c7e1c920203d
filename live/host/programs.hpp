// The programs that are built and installed beside faultrig, and what to do if one is missing.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"

namespace faultrig::live {

struct OwnProgram {
  std::string_view name;
  std::string_view needed_for;
};

inline constexpr std::string_view own_programs_remedy =
    "run `./dev build` in faultrig's source folder, or install faultrig again";

// Returns the programs that this build should have, but which are not in `folder`.
std::vector<OwnProgram> missing_own_programs(const std::filesystem::path& folder);

// Throws EnvironmentError if a live run of this plan needs a program that is not in `folder`.
void require_own_programs(const RunPlan& plan, const TargetManifest& manifest,
                          const std::filesystem::path& folder);

// The names by which faultrig_nodes runs the reference systems. They are links beside it, except in
// a Python wheel, which cannot hold links and lists them in node_names.txt.
std::vector<std::string> reference_node_names(const std::filesystem::path& folder);
// Returns a folder in which those names exist: `folder` itself, or for a wheel a temporary folder
// of links.
std::filesystem::path with_reference_nodes(const std::filesystem::path& folder);

}  // namespace faultrig::live
