#include "targets/host/program.hpp"
#include "targets/hotstuff_kv/hotstuff_node.hpp"

namespace faultrig::hotstuff_kv {

host::Program program() {
  return host::program_of("One node of a key-value store on chained HotStuff.", config_options(),
                          all_bugs());
}

}  // namespace faultrig::hotstuff_kv
