// algorand_kv for a simulation (harness/node/simulated_target.hpp).
#include "harness/node/simulated_target.hpp"
#include "targets/algorand_kv/algorand_node.hpp"
#include "targets/kit/liars.hpp"

namespace faultrig::algorand_kv {

SimulatedTarget simulated_target() {
  SimulatedTarget target =
      simulated_target_of<AlgorandNode>("algorand_kv", config_options(), bugs_named);
  target.check = [](const NodeSettings& settings, const Surroundings& around) {
    const Config config = config_from(settings, config_options(), "algorand_kv");
    std::set<std::int64_t> liars = {config.silent, config.equivocates, config.boasts};
    liars.erase(0);
    if (5 * liars.size() > around.nodes) {
      throw UsageError(fmt::format("{} of {} nodes are to lie", liars.size(), around.nodes),
                       fmt::format("committees of this size are safe while liars have a fifth of "
                                   "the coins at most (Gilad et al., 2017): --nodes {}",
                                   5 * liars.size()));
    }
    check_liars(liars, around.nodes, "`silent`, `equivocates` and `boasts`");
  };
  return target;
}

}  // namespace faultrig::algorand_kv
