// The helper modes (roles) of the test program; see live_support.hpp.
#pragma once

#include <string>
#include <vector>

namespace faultrig::live {

// Runs the role and returns its exit code, or 2 if it is unknown.
int run_role(const std::string& role, const std::vector<std::string>& arguments);

}  // namespace faultrig::live
