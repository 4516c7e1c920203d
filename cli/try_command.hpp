// `faultrig try TARGET`: starts the nodes without faults, sends a few requests in order, and prints
// each with its response and its outcome. It finds mistakes in a manifest before a run would blame
// them on the system. It checks no history and gives no verdict.
#pragma once

#include <functional>

#include "cli/commands.hpp"

namespace CLI {
class App;
}

namespace faultrig {

ExitCode try_command(RunFlags flags);

// Adds the command; when it is chosen it sets `command`.
void add_try_command(CLI::App& app, std::function<ExitCode()>& command);

}  // namespace faultrig
