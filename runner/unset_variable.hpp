// Traces a crash to an environment variable that the program reads but was not given. Node.js,
// Python and Ruby return a null for such a variable, so the exception does not name it.
#pragma once

#include <optional>
#include <string>

#include "harness/crash/crash.hpp"
#include "harness/plan/manifest.hpp"

namespace faultrig {

// Returns the variable if the exception is about a null, and the innermost line of the program's
// own code uses that variable without a default, directly or through a name in the same file.
std::optional<std::string> unset_variable_behind(const Crash& crash, const Service& service);

}  // namespace faultrig
