// causal_kv for a simulation (harness/node/simulated_target.hpp).
#include <fmt/format.h>

#include "targets/causal_kv/invariants.hpp"

namespace faultrig::causal_kv {
namespace {

std::vector<std::string> topics_of(std::string_view, const Value& body) {
  std::vector<std::string> topics;
  const auto add = [&](const Value* value) {
    const SharedWrite write = value == nullptr ? nullptr : write_from_value(*value);
    if (write == nullptr) return;
    topics.push_back(fmt::format("write {} of n{}", write->sequence, write->origin + 1));
  };
  add(body.find("write"));
  const Value* all = body.find("writes");
  if (all == nullptr || !all->is_list()) return topics;
  for (const Value& write : all->as_list()) add(&write);
  return topics;
}

}  // namespace

SimulatedTarget simulated_target() {
  SimulatedTarget target =
      simulated_target_of<CausalNode, Invariants>("causal_kv", config_options(), bugs_named);
  target.topics = topics_of;
  // A node that has missed every write gets one batch in each round.
  target.convergence_delay = [](const NodeSettings& settings, const Surroundings& around) {
    const auto config = config_from(settings, config_options(), "causal_kv");
    if (config.batch_writes >= decltype(config)().batch_writes) return std::chrono::milliseconds();
    return (std::chrono::milliseconds(config.sync_ms) + 2 * around.latency) *
           (around.max_operations / config.batch_writes);
  };
  return target;
}

}  // namespace faultrig::causal_kv
