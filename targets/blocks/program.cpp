#include "targets/host/program.hpp"
#include "targets/blocks/block_node.hpp"

namespace faultrig::blocks {

host::Program program() {
  return host::program_of("One miner of a blockchain with finality by voting.", config_options(),
                          all_bugs());
}

}  // namespace faultrig::blocks
