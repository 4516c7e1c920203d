#include "targets/host/program.hpp"
#include "targets/chord/chord_node.hpp"

namespace faultrig::chord {

host::Program program() {
  return host::program_of("One node of a Chord distributed hash table.", config_options(),
                          all_bugs());
}

}  // namespace faultrig::chord
