// A student's submission, prepared for running: copied, with the lab's kit, built, and with a
// manifest by which it is run confined.
//
//   FOLDER/work/         the copy
//   FOLDER/build.txt     what the compiler said
//   FOLDER/target.toml
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "campaign/grade/lab.hpp"
#include "campaign/grade/time_limits.hpp"

namespace faultrig {

struct HandedIn {
  std::string manifest;  // path of target.toml
  std::string refusal;   // why it cannot be run, to the student; empty when it can
  std::string trouble;   // why the staff must look at it; then `refusal` costs no points
  std::string missing;   // a program of the machine that the work takes and that is not here: "go"
  std::vector<std::string> for_staff;
  bool has_threads = false;
};

// Leaves work to the staff whose `output` names a missing module (lacks_module).
void note_missing_module(const std::string& output, HandedIn& in);

// What is missing where no machine that repeats can start.
inline constexpr const char* missing_machines = "--backend vm";

// How much memory all processes of one submission may have together, of which so many runs go on
// `at_once`.
std::uint64_t memory_mb_for(const Lab& lab, unsigned at_once);

// The program of the machine that the work takes and that is not here: "go"; else empty.
std::string missing_for(const Lab& lab, const std::filesystem::path& work);

// How a build is timed, and how what it leaves running is ended.
struct BuildControl {
  TimeLimits limit = {std::chrono::minutes(3), std::chrono::minutes(3)};
  std::function<void()> clean_up = end_programs;
};

// `work`: a folder, or the one file. `folder` must exist. `group`: the folder of the control group
// in which it runs; may be empty. Only the student's build is run; after it all children of this
// process are ended. Throws EnvironmentError when files cannot be written.
HandedIn take_in(const Lab& lab, const std::filesystem::path& work,
                 const std::filesystem::path& folder, const std::string& group,
                 const BuildControl& control = {});

}  // namespace faultrig
