#include "targets/host/program.hpp"
#include "targets/accrual/accrual_node.hpp"

namespace faultrig::accrual {

host::Program program() {
  return host::program_of("One node of an accrual failure detector.", config_options(), all_bugs());
}

}  // namespace faultrig::accrual
