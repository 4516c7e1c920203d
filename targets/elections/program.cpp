#include "targets/host/program.hpp"
#include "targets/elections/election_node.hpp"

namespace faultrig::elections {

host::Program program() {
  return host::program_of("One node that elects a leader by the bully or ring algorithm.",
                          config_options(), all_bugs());
}

}  // namespace faultrig::elections
