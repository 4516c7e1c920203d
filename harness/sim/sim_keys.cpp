#include "harness/sim/sim_keys.hpp"

#include <fmt/format.h>

#include "harness/plan/plan_values.hpp"
#include "harness/sim/order.hpp"
#include "harness/sim/settings.hpp"

namespace faultrig::declared {
namespace {

Key simulated_delay(std::string_view name, Duration fallback, std::string_view summary) {
  const auto micros = std::chrono::duration_cast<std::chrono::microseconds>(fallback).count();
  return integer(name, no_default, 0, 60'000'000, summary)
      .default_is(fmt::format("`{}`, or random in a swarm", micros));
}

Key sim_table() {
  const sim::SimulationSettings settings;
  return table(
      "sim", "The network and disks of a simulation.",
      {simulated_delay("latency_min_us", settings.network.shortest, "The minimum message latency."),
       simulated_delay("latency_max_us", settings.network.longest, "The maximum message latency."),
       boolean("near_clients", false, "Whether that latency applies only between nodes."),
       boolean("reorder", false, "Whether messages on a link may overtake each other.")
           .default_is("`false`, or random in a swarm"),
       simulated_delay("sync_min_us", settings.disk.shortest_sync, "The minimum time of a sync."),
       simulated_delay("sync_max_us", settings.disk.longest_sync, "The maximum time of a sync."),
       integer("branch_ms", 0, 0, day_in_ms, "Set by `branch`: when the random choices change."),
       integer("branch_seed", 0, 0, INT64_MAX, "Set by `branch`: the seed from then on."),
       texts("branches", "Set by a search: the times and numbers of the branches to take."),
       texts("order", "Set by an exhaustive search: the order of events."),
       integer("order_from_ms", 0, 0, day_in_ms, "Set by that search: when its order begins."),
       integer("order_operations", no_default, 1, sim::OrderSettings::max_operations,
               "Set by that search: how many operations the clients send.")});
}

}  // namespace

const Key& sim_backend() {
  static const Key key = sim_table();
  return key;
}

}  // namespace faultrig::declared
