// `faultrig try TARGET`: starts the nodes without faults, sends a few requests in order, and prints
// each with its response and its outcome. It applies the check of the setup with which every live
// run begins (harness/run/setup_check.hpp), and for some workloads also compares the values that
// are read. It checks no history and gives no verdict.
#pragma once

#include <functional>

#include "cli/commands.hpp"

namespace CLI {
class App;
}

namespace faultrig {

// Implements `faultrig try`: starts the nodes without faults, sends a few requests and prints each
// response, to check the setup. It checks no history.
ExitCode try_command(RunFlags flags);

// Registers the subcommand. If the command line selects it, parsing sets `command`.
void add_try_command(CLI::App& app, std::function<ExitCode()>& command);

}  // namespace faultrig
