#include "targets/raft_kv/config.hpp"

#include <fmt/format.h>

#include "targets/kit/option_checks.hpp"

namespace faultrig::raft_kv {

RaftConfig config_from(const NodeSettings& settings, const std::vector<ConfigOption>& options,
                       std::string_view target) {
  RaftConfig config;
  config.keyless_reads = keyless_subject(settings.workload);
  for (const auto& [name, value] : settings.options) {
    if (name == "reads") {
      choose(config.reads, "way of reading", value, read_modes);
    } else {
      set_option(config, options, target, {"reads"}, name, value);
    }
  }
  if (config.election_min_ms > config.election_max_ms) {
    throw UsageError(fmt::format("--election-min-ms {} is above --election-max-ms {}",
                                 config.election_min_ms, config.election_max_ms));
  }
  if (config.heartbeat_ms >= config.election_min_ms) {
    throw UsageError(fmt::format("--heartbeat-ms {} is not below --election-min-ms {}",
                                 config.heartbeat_ms, config.election_min_ms),
                     "a leader must be heard several times within the shortest election timeout");
  }
  return config;
}

}  // namespace faultrig::raft_kv
