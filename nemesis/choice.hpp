// The parsed fault settings of a plan: which faults may be injected, when, how strongly and on
// which nodes. They are parsed once, and each run's nemesis is built from them.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/plan/plan.hpp"
#include "nemesis/schedule.hpp"
#include "nemesis/swarm.hpp"
#include "nemesis/targets.hpp"

namespace faultrig {

// One step of a [[nemesis.script]].
struct ScriptedFault {
  FaultOrder order;
  std::chrono::milliseconds at{};
  std::chrono::milliseconds length{};
  SourcePlace place = {};  // its location in the plan, for error messages
  Trigger trigger = {};
};

// The faults that a plan asks for: random streams, a swarm or a script. With none of the three, the
// run has no faults.
struct FaultChoice {
  SourcePlace place;                        // where the plan lists its faults, for error messages
  std::vector<FaultStreamOptions> streams;  // faults that recur at random times
  std::optional<SwarmOptions> swarm;        // the seed decides which streams there are
  std::vector<ScriptedFault> script;
  bool is_scripted = false;                      // the script may still be empty
  std::map<std::string, Trigger> triggers = {};  // for random faults, by family; "" applies to all
  std::vector<ScriptedFault> long_faults = {};   // these follow the `streams` (long_faults.hpp)
  std::set<NodeName> spared = {};                // nodes that roles such as "random" never select
};

// Parses the plan's faults. Throws UsageError, with the location, for an unknown fault or option, a
// fault that needs more nodes, or one that the backend does not support. The last message names the
// fault, the backend and how to enable it.
FaultChoice read_faults(const RunPlan& plan, const FaultScene& scene);

}  // namespace faultrig
