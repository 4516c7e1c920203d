// Prepares a submission for running: copies it, adds the lab's kit, builds it, and writes a
// manifest that runs it in a sandbox.
//
//   FOLDER/work/         the copy
//   FOLDER/build.txt     the compiler's output
//   FOLDER/target.toml
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "campaign/grade/lab.hpp"
#include "campaign/grade/time_limits.hpp"

namespace faultrig {

// The result of building a submission.
struct BuiltSubmission {
  std::string manifest;  // path of target.toml
  std::string refusal;   // tells the student why it cannot be run; empty if it can
  // if not empty, why the staff must look at it; `refusal` then costs no points
  std::string staff_problem;
  std::string missing_tool;  // a tool that it needs and this host lacks, such as "go"; else empty
  std::vector<std::string> for_staff;   // notes that only the staff see
  const LabProgram* program = nullptr;  // the lab's; null if no build was attempted
  bool has_threads = false;             // whether it must run as described in threaded_work.hpp
};

// Refers a submission to the staff because its `output` names a missing module (`lacks_module`).
void note_missing_module(const std::string& output, BuiltSubmission& in);

// The value of `missing_tool` if this host cannot start a deterministic VM.
inline constexpr const char* missing_vm_backend = "--backend vm";

// Returns the memory limit for all processes of a submission that has `at_once` parallel runs.
std::uint64_t memory_mb_for(const Lab& lab, unsigned at_once);

// Returns a tool that the submission needs and this host lacks, such as "go", or an empty string.
std::string missing_tool_for(const Lab& lab, const std::filesystem::path& work);

// Returns the subfolders of `folder` if it holds a whole class: no program of its own, and one in
// at least two subfolders. Otherwise the result is empty.
std::vector<std::string> submissions_in(const Lab& lab, const std::filesystem::path& folder);

// The time limit of a build, and the function that kills the processes that it leaves behind.
struct BuildControl {
  TimeLimits limit = {std::chrono::minutes(3), std::chrono::minutes(3)};
  std::function<void()> clean_up = kill_child_programs;
};

// Copies the submission `work`, a folder or a single file, into the existing `folder` and builds
// it. `group` is the folder of its cgroup and may be empty. Only the student's build is run, and
// afterwards all children of this process are killed. Throws EnvironmentError if files cannot be
// written.
BuiltSubmission build_submission(const Lab& lab, const std::filesystem::path& work,
                                 const std::filesystem::path& folder, const std::string& group,
                                 const BuildControl& control = {});

}  // namespace faultrig
