#include "targets/host/program.hpp"
#include "targets/membership/member_node.hpp"

namespace faultrig::membership {

host::Program program() {
  return host::program_of("One node that knows who is there, by SWIM.", config_options(),
                          all_bugs());
}

}  // namespace faultrig::membership
