#include "targets/host/program.hpp"
#include "targets/saga/saga_node.hpp"

namespace faultrig::saga {

host::Program program() {
  return host::program_of("One service and orchestrator of sagas.", config_options(), all_bugs());
}

}  // namespace faultrig::saga
