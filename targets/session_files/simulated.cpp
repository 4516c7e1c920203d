// session_files for a simulation (harness/node/simulated_target.hpp).
#include "harness/node/simulated_target.hpp"
#include "targets/session_files/file_node.hpp"

namespace faultrig::session_files {

SimulatedTarget simulated_target() {
  return simulated_target_of<FileNode>("session_files", config_options(), bugs_named);
}

}  // namespace faultrig::session_files
