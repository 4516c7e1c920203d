// bank_3pc for a simulation (harness/node/simulated_target.hpp).
#include "targets/bank_3pc/three_phase_node.hpp"
#include "targets/kit/option_order.hpp"

namespace faultrig::bank_3pc {

SimulatedTarget simulated_target() {
  SimulatedTarget target =
      simulated_target_of<ThreePhaseNode>("bank_3pc", config_options(), bugs_named);
  expect_order<Config>(
      target, config_options(),
      {"vote_ms", &Config::vote_ms, "doubt_ms", &Config::doubt_ms,
       "participants would take over from a coordinator that still collects votes"});
  target.check = [check_order = target.check](const NodeSettings& settings,
                                              const Surroundings& around) {
    check_order(settings, around);
    check_accounts(Accounts::of(config_from(settings, config_options(), "bank_3pc")), settings,
                   around);
  };
  return target;
}

}  // namespace faultrig::bank_3pc
