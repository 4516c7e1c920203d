// paxos_kv for a simulation (harness/node/simulated_target.hpp).
#include <fmt/format.h>

#include "harness/errors.hpp"
#include "targets/kit/paxos/observer.hpp"
#include "targets/paxos_kv/registers.hpp"

namespace faultrig::paxos_kv {

SimulatedTarget simulated_target() {
  SimulatedTarget target =
      simulated_target_of<paxos::PaxosNode<Registers>, paxos::PaxosObserver<Registers>>(
          "paxos_kv", config_options(), bugs_named);
  target.check = [](const NodeSettings& settings, const Surroundings& around) {
    const auto config = config_from(settings, config_options(), "paxos_kv");
    const auto nodes = static_cast<std::int64_t>(around.nodes);
    const auto size = [&](std::int64_t quorum) { return quorum == 0 ? nodes / 2 + 1 : quorum; };
    const std::int64_t first = size(config.first_quorum), second = size(config.second_quorum);
    if (first <= nodes && second <= nodes && first + second > nodes) return;
    throw UsageError(fmt::format("quorums of {} and {} of {} nodes: each first quorum must share a "
                                 "node with each second one",
                                 first, second, nodes),
                     "choose first_quorum and second_quorum with a sum above the number of nodes");
  };
  return target;
}

}  // namespace faultrig::paxos_kv
