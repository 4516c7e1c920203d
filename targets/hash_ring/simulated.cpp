// hash_ring for a simulation (harness/node/simulated_target.hpp).
#include "targets/hash_ring/ring_node.hpp"
#include "targets/kit/option_order.hpp"

namespace faultrig::hash_ring {
namespace {

void check_room(const Config& config) {
  if (config.load_percent > 100) return;
  throw UsageError(fmt::format("load_percent is {}", config.load_percent),
                   "it has to be above 100: below the mean the keys do not fit, and at the mean "
                   "one change may move them all (Mirrokni, Thorup and Zadimoghaddam, 2018)");
}

}  // namespace

SimulatedTarget simulated_target() {
  SimulatedTarget target = simulated_target_of<RingNode>("hash_ring", config_options(), bugs_named);
  expect_order<Config>(target, config_options(),
                       {"beat_ms", &Config::beat_ms, "dead_ms", &Config::dead_ms,
                        "a node that is there would count as dead"});
  target.check = [check_order = target.check](const NodeSettings& settings,
                                              const Surroundings& around) {
    check_order(settings, around);
    check_room(config_from(settings, config_options(), "hash_ring"));
  };
  // A node that is started by hand would look for room for ever.
  target.make_node = [make = target.make_node](const NodeSettings& settings) {
    check_room(config_from(settings, config_options(), "hash_ring"));
    return make(settings);
  };
  return target;
}

}  // namespace faultrig::hash_ring
