#include "targets/host/program.hpp"
#include "targets/epaxos_kv/epaxos_node.hpp"

namespace faultrig::epaxos_kv {

host::Program program() {
  return host::program_of("One node of a key-value store on Egalitarian Paxos.", config_options(),
                          all_bugs());
}

}  // namespace faultrig::epaxos_kv
