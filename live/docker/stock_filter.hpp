// Restricts a container to the system calls that Docker allows by default.
//
// Idea: Docker chooses a container's seccomp profile by the capabilities that it is created with.
// Those needed for a time namespace allow more calls than we want, even after the capabilities are
// dropped. This filter forbids those calls again.
// Source: the entries for CAP_SYS_ADMIN in Docker's default profile; seccomp(2).
#pragma once

namespace faultrig::live {

// Installs the filter for this process and its descendants, or returns false and sets errno. Call
// it while the process has CAP_SYS_ADMIN.
bool install_stock_filter();

}  // namespace faultrig::live
