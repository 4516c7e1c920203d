// mvcc_kv for a simulation (harness/node/simulated_target.hpp).
#include "harness/errors.hpp"
#include "targets/mvcc_kv/invariants.hpp"

namespace faultrig::mvcc_kv {

// Taken by simulated_target_of in place of the general one, which knows only numbers.
static MvccConfig config_from(const NodeSettings& settings,
                              const std::vector<ConfigOption>& options, std::string_view target) {
  MvccConfig config;
  for (const auto& [name, value] : settings.options) {
    if (name != "isolation") {
      set_option(config, options, target, {"isolation"}, name, value);
      continue;
    }
    config.is_serializable = value == Value("serializable");
    if (config.is_serializable || value == Value("snapshot")) continue;
    const std::string word = value.is_string() ? value.as_string() : value.to_string();
    throw UsageError("unknown isolation `" + word + "`",
                     did_you_mean(word, {"serializable", "snapshot"}));
  }
  return config;
}

SimulatedTarget simulated_target() {
  auto target = simulated_target_of<MvccNode, Invariants>("mvcc_kv", config_options(), bugs_named);
  return target;
}

}  // namespace faultrig::mvcc_kv
