#include "targets/host/program.hpp"
#include "targets/bank_3pc/three_phase_node.hpp"

namespace faultrig::bank_3pc {

host::Program program() {
  return host::program_of("One node of a bank with three-phase commit.", config_options(),
                          all_bugs());
}

}  // namespace faultrig::bank_3pc
