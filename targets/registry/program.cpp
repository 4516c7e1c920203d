#include "targets/host/program.hpp"
#include "targets/registry/service_node.hpp"

namespace faultrig::registry {

host::Program program() {
  return host::program_of("One node of a service registry with TTLs.", config_options(),
                          all_bugs());
}

}  // namespace faultrig::registry
