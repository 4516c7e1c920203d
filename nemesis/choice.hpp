// The parsed fault settings of a plan: which faults may be injected, when, how strongly and whom.
// Read once, from plain tables of options; the nemesis is made from it.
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
  SourcePlace place = {};  // in the plan, for refusals
  Trigger trigger = {};
};

// One of the three, or nothing: a run without faults.
struct FaultChoice {
  SourcePlace place;                        // of the plan's list of faults, for refusals
  std::vector<FaultStreamOptions> streams;  // at random, again and again
  std::optional<SwarmOptions> swarm;        // the seed decides which streams there are
  std::vector<ScriptedFault> script;
  bool is_scripted = false;                      // the script may still be empty
  std::map<std::string, Trigger> triggers = {};  // of a random schedule, by family; "": of all
  std::vector<ScriptedFault> long_faults = {};   // that end a run with `streams` (long_faults.hpp)
  std::set<NodeName> spared = {};                // no role such as "random" selects them
};

// Throws UsageError, with its place in the file, for an unknown fault or option, for a fault that
// cannot be done there (naming fault, backend and what would make it possible), and for one that
// can do nothing with so few nodes.
FaultChoice read_faults(const RunPlan& plan, const FaultScene& scene);

}  // namespace faultrig
