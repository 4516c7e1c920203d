// Makes live runs side by side, each in a child process that runs `faultrig run --plan`.
//
// A live run mostly waits, so a host has room for several clusters. Every run gets a numbered
// subfolder of the output's runs folder, which is removed with the last copy of its Trial unless
// the run is kept. A Trial has the run's result and record, but no history. The children make no
// control runs, since the campaign that starts them does.
#pragma once

#include <memory>

#include "runner/child_processes.hpp"
#include "runner/runner.hpp"

namespace faultrig {

// What a child process prints goes to this file of its runs folder, unless the caller names
// another.
inline constexpr const char* child_output_name = "output.txt";

// Returns the command `faultrig run --plan FILE`, for the current executable.
std::vector<std::string> command_for_plan(const std::filesystem::path& file);

// Starts `faultrig run` as a child process. It adds --seed and --runs, which `command` must not
// have.
void start_run(ChildProcesses& children, std::size_t number, std::vector<std::string> command,
               std::uint64_t seed, const std::filesystem::path& runs,
               const std::filesystem::path& output = {});

// The newest run folder in `runs`; empty if there is none.
std::filesystem::path latest_run(const std::filesystem::path& runs);

// With `waits_for_room`, a run starts beside others only while the host has processor time and
// memory to spare. The runs folder of `output` must be KIND/NAME below the user's runs folder.
std::unique_ptr<Runner> make_subprocess_runner(Experiment experiment, OutputOptions output,
                                               bool waits_for_room);

// Returns everything that the child process of this run has printed.
std::string output_of(const Trial& trial);

}  // namespace faultrig
