#include "targets/host/program.hpp"
#include "targets/synod/synod_node.hpp"

namespace faultrig::synod {

host::Program program() {
  return host::program_of("One proposer and acceptor of Paxos for single decrees.",
                          config_options(), all_bugs());
}

}  // namespace faultrig::synod
