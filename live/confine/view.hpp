// Restricts what a confined program sees of the host: programs and libraries (read-only), its own
// folder and a private /tmp. It has no network and sees only its own processes.
#pragma once

#include <string>

#include "live/confine/limits.hpp"

namespace faultrig::live {

// the program's folder, as it sees it
inline constexpr const char* confined_folder = "/submission";

// Moves the calling process into new namespaces; its next child becomes PID 1. Returns an empty
// string, or the reason for a failure, in which case nothing has changed.
std::string enter_namespaces();
// Builds the new root file system in those namespaces, and changes to the program's folder. Returns
// an empty string, or the reason for a failure, after which the calling process is unusable.
std::string make_confined_root(const ConfineOptions& options);

}  // namespace faultrig::live
