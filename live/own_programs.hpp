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

// Those that this build should have, but which are not in `folder`.
std::vector<OwnProgram> missing_own_programs(const std::filesystem::path& folder);

// Throws EnvironmentError if a live run of this plan needs a program that is not in `folder`.
void require_own_programs(const RunPlan& plan, const TargetManifest& manifest,
                          const std::filesystem::path& folder);

}  // namespace faultrig::live
