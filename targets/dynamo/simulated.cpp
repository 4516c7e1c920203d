// dynamo for a simulation (harness/node/simulated_target.hpp).
#include <fmt/format.h>

#include "harness/errors.hpp"
#include "targets/dynamo/invariants.hpp"

namespace faultrig::dynamo {

// Taken by simulated_target_of in place of the general one, which knows only numbers.
static DynamoConfig config_from(const NodeSettings& settings,
                                const std::vector<ConfigOption>& options, std::string_view target) {
  DynamoConfig config;
  for (const auto& [name, value] : settings.options) {
    if (set_word(config, name, value)) continue;
    set_option(config, options, target, {"conflict", "quorum"}, name, value);
  }
  for (const auto& [name, value] : {std::pair("r", config.r), std::pair("w", config.w)}) {
    if (value <= config.n) continue;
    throw UsageError(fmt::format("{} = {} is more than n = {}", name, value, config.n),
                     "so many nodes do not keep a key; R and W go from 1 to N, and reads see the "
                     "latest write when R + W is above N");
  }
  return config;
}

static void check(const NodeSettings& settings, const Surroundings& around) {
  const DynamoConfig config = config_from(settings, config_options(), "dynamo");
  const auto nodes = static_cast<std::int64_t>(around.nodes);
  if (nodes > most_nodes) {
    throw UsageError(fmt::format("{} nodes are too many: at most {}", nodes, most_nodes));
  }
  if (config.n > nodes) {
    throw UsageError(fmt::format("n = {} is more than the {} nodes there are", config.n, nodes),
                     "give the run more nodes, or a smaller n");
  }
  if (settings.workload == "cart" && config.conflict != Conflict::merge) {
    throw UsageError("carts are sets that are merged, which is another conflict rule",
                     "add --set target.conflict=merge");
  }
  const bool reads_one_value = settings.workload == "causal_register" ||
                               settings.workload == "delete" || settings.workload == "register";
  // A simulation can still check its invariants, but `delete` would take a set for a wrong value.
  const bool is_misread =
      around.is_live || (config.conflict == Conflict::merge && settings.workload == "delete");
  if (reads_one_value && config.conflict != Conflict::lww && is_misread) {
    throw UsageError(fmt::format("workload `{}` cannot read sets or siblings", settings.workload),
                     "use conflict = \"lww\", or the workload `cart` with conflict = \"merge\"");
  }
  const auto cas = around.workload_options.find("cas_weight");
  const bool has_cas = cas == around.workload_options.end() || cas->second != Value(0);
  if (settings.workload == "register" && has_cas) {
    throw UsageError("it has no compare-and-set, which needs consensus",
                     "add --set workload.cas_weight=0");
  }
}

static std::vector<std::string> topics_of(std::string_view, const Value& body) {
  if (const Value* key = body.find("key")) return {"key " + key->to_string()};
  std::vector<std::string> topics;
  const auto leaves = field_from<LeafEntries>(body).value_or(LeafEntries());
  for (const auto& [key, versions] : leaves.entries) topics.push_back("key " + key.to_string());
  return topics;
}

SimulatedTarget simulated_target() {
  auto target = simulated_target_of<DynamoNode, Invariants>("dynamo", config_options(), bugs_named);
  target.check = check;
  target.convergence_delay = [](const NodeSettings& settings, const Surroundings&) {
    constexpr int deliveries = 3;  // one may be under way, and one may meet a broken connection
    const DynamoConfig config = config_from(settings, config_options(), "dynamo");
    return std::chrono::milliseconds(
        deliveries * std::max<std::int64_t>(config.handoff_ms - DynamoConfig().handoff_ms, 0));
  };
  target.why_no_deadlines = [](const NodeSettings& settings,
                               const Surroundings& around) -> std::string {
    constexpr std::int64_t min_round_trip_ms = 20;
    const DynamoConfig config = config_from(settings, config_options(), "dynamo");
    const bool may_read_substitutes =
        config.quorum == Quorum::sloppy && config.r == 1 && std::cmp_less(config.n, around.nodes);
    return may_read_substitutes && config.hint_ms < 2 * around.latency.count() + min_round_trip_ms
               ? "with r = 1 and hint_ms below a round trip, nodes that lack a key answer its reads"
               : "";
  };
  target.topics = topics_of;
  return target;
}

}  // namespace faultrig::dynamo
