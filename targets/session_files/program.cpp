#include "targets/host/program.hpp"
#include "targets/session_files/file_node.hpp"

namespace faultrig::session_files {

host::Program program() {
  return host::program_of(
      "One cache of files with close-to-open consistency; the first is also the server.",
      config_options(), all_bugs());
}

}  // namespace faultrig::session_files
