#include "targets/host/program.hpp"
#include "targets/calvin/calvin_node.hpp"

namespace faultrig::calvin {

host::Program program() {
  return host::program_of("One sequencer and partition of a bank after Calvin.", config_options(),
                          all_bugs());
}

}  // namespace faultrig::calvin
