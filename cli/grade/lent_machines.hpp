// What the command line lends to those who grade work with threads: a place from which machines
// take it, and their run folders read back.
#pragma once

#include <filesystem>
#include <string>

#include "experiment/judged_run.hpp"

namespace faultrig {

// A copy of the folder in the user's cache, whose place and times depend on `name` alone. The
// folder above it is the caller's as well. Throws EnvironmentError.
std::filesystem::path keep_for_machines(const std::filesystem::path& folder,
                                        const std::string& name);

// Judged again, so that its verdicts have their evidence.
JudgedRun judged_run_in(const std::filesystem::path& folder);

// Why no machine that repeats can start here, and what to do; empty when one can.
std::string what_machines_lack();

}  // namespace faultrig
