// From a command that returns or throws to the exit code of the program.
#pragma once

#include <functional>

#include "experiment/exit_code.hpp"

namespace faultrig {

// Runs `body`; an exception becomes a message on standard error and its exit code.
int with_exit_codes(const std::function<ExitCode()>& body);
// The same for a step whose failure must not hide a verdict. Returns `valid` if it succeeds.
ExitCode report_errors(const std::function<void()>& step);

}  // namespace faultrig
