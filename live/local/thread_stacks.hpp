// Makes the processes of a local node print the stacks of their threads to its log. Go programs and
// the JVM do so on SIGQUIT, and other programs through live/backtrace. For the remaining threads,
// /proc tells the state and the kernel function in which they wait.
//
// This ends or freezes the processes, so the node must be killed afterwards.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <string>

namespace faultrig::live {

// Makes the node's processes print their threads' stacks, after which the node must be killed.
// `server` is the spawn server that started the node. Returns when the stacks are in `log`, or
// after a few seconds. The result has a line for each thread that could not be asked, in the form
// that harness/crash/thread_dump.hpp reads.
std::string print_stacks(pid_t server, const std::string& node, const std::filesystem::path& log);

}  // namespace faultrig::live
