// `faultrig run --exhaustive`: a few operations in every order, and what that has covered.
#pragma once

#include "cli/commands.hpp"

namespace faultrig {

ExitCode run_exhaustive(const RunFlags& flags);

}  // namespace faultrig
