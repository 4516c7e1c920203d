// A scripted cluster (tests/targets/scripted_cluster_support.hpp) of pb_kv nodes, with the
// invariants checked after every step, and scenarios on it. The timer is tick; options are those of
// the program. n1 is the view service.
#pragma once

#include "targets/pb_kv/invariants.hpp"
#include "tests/targets/scenario_support.hpp"

namespace faultrig::pb_kv {

class PbCluster final : public ScriptedCluster {
 public:
  struct Settings {
    int nodes = 3;
    Config config = {};
    BugSet bugs = {};
    std::uint64_t seed = 1;
  };
  explicit PbCluster(const Settings& settings)
      : ScriptedCluster(
            settings.nodes, settings.seed,
            [settings] { return std::make_unique<PbNode>(settings.config, settings.bugs); },
            std::make_unique<Invariants>(), "operations.log") {}

  const PbNode& node(const NodeName& name) const {
    return static_cast<const PbNode&>(ScriptedCluster::node(name));
  }
};

// Runs the text with its bug switched on or off.
ScenarioResult run_scenario(const std::string& text, bool with_bug);

}  // namespace faultrig::pb_kv
