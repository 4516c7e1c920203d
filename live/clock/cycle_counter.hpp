// Finds programs that may take their time from the CPU's cycle counter, which no fast clock
// reaches.
//
// It looks for the instructions that compilers emit for rdtsc. Go's runtime and OpenSSL have them
// too, but not for keeping time, so their programs pass. Shared libraries are not searched.
// Cost: one pass over each program's file.
#pragma once

#include <filesystem>
#include <set>
#include <string_view>

namespace faultrig::live {

// Returns whether `program`, the content of an x86-64 executable, seems to keep time with rdtsc.
bool reads_cycle_counter(std::string_view program);

// Returns the executables of the processes in /proc that read the cycle counter, except those in
// the folder `own_programs`.
std::set<std::filesystem::path> cycle_counter_readers(const std::filesystem::path& own_programs);

}  // namespace faultrig::live
