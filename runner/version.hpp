// The release of faultrig, as `--version` prints it and as run folders store it, and the build.
#pragma once

#include <string>

namespace faultrig {

inline constexpr const char* version_text = "0.5.0";

// The first 12 digits of the build ID that the linker has given this program; empty if it has none.
// It is a digest of the program, so it costs no recompilation and is equal for equal builds.
const std::string& build_id();

}  // namespace faultrig
