// What grading needs from the host: control over students' programs, and VMs for those that have
// threads.
#pragma once

#include <chrono>
#include <filesystem>
#include <string>

namespace faultrig {

// How much programs have worked, and how long they had to wait for a processor, since any moment.
struct ProgramTime {
  std::chrono::milliseconds worked{};
  std::chrono::milliseconds waited{};
};

// Both are about all processes below this one, and may take some milliseconds.
ProgramTime time_of_programs();
void end_programs();

// A new word that nobody can guess.
std::string new_secret();

// A copy of the folder in the user's cache, whose place and times depend on `name` alone. The
// folder above it is the caller's as well. Throws EnvironmentError.
std::filesystem::path keep_for_machines(const std::filesystem::path& folder,
                                        const std::string& name);

// Why no machine that repeats can start here, and what to do; empty when one can.
std::string what_machines_lack();

}  // namespace faultrig
