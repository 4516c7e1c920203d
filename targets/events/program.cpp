#include "targets/host/program.hpp"
#include "targets/events/event_node.hpp"

namespace faultrig::events {

host::Program program() {
  return host::program_of("One node of an event store with materialized views.", config_options(),
                          all_bugs());
}

}  // namespace faultrig::events
