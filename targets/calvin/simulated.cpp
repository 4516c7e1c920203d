// calvin for a simulation (harness/node/simulated_target.hpp).
#include "targets/calvin/calvin_node.hpp"

namespace faultrig::calvin {

SimulatedTarget simulated_target() {
  SimulatedTarget target = simulated_target_of<CalvinNode>("calvin", config_options(), bugs_named);
  target.check = [](const NodeSettings& settings, const Surroundings& around) {
    check_accounts(Accounts::of(config_from(settings, config_options(), "calvin")), settings,
                   around);
  };
  return target;
}

}  // namespace faultrig::calvin
