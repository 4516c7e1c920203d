#include "targets/host/program.hpp"
#include "targets/hash_ring/ring_node.hpp"

namespace faultrig::hash_ring {

host::Program program() {
  return host::program_of("One balancer with a hash ring.", config_options(), all_bugs());
}

}  // namespace faultrig::hash_ring
