#include "targets/host/program.hpp"
#include "targets/kademlia/kademlia_node.hpp"

namespace faultrig::kademlia {

host::Program program() {
  return host::program_of("One node of a Kademlia hash table.", config_options(), all_bugs());
}

}  // namespace faultrig::kademlia
