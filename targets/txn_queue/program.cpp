#include "targets/host/program.hpp"
#include "targets/txn_queue/broker.hpp"

namespace faultrig::txn_queue {

host::Program program() {
  return host::program_of("One broker of a queue with transactions.", config_options(), all_bugs());
}

}  // namespace faultrig::txn_queue
