// Swarm testing: a different adversary for every seed.
//
// A nemesis that always uses every fault finds fewer bugs than many that each use a few, because
// faults hide one another: a node that is killed every second never lives long enough to act on a
// wrong clock. So the seed first picks the kinds for the run, and then the frequency, length,
// strength and targets of each. Some runs also get calm periods, in which the system can recover.
//
// Source: A. Groce, C. Zhang, E. Eide, Y. Chen, J. Regehr, "Swarm Testing", ISSTA 2012. The paper
// includes each feature with probability 1/2. Here the probability is random too, because half of
// what we look for needs just a single kind.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/cluster.hpp"
#include "harness/plan/options.hpp"
#include "nemesis/schedule.hpp"
#include "nemesis/targets.hpp"

namespace faultrig {

// A kind that the swarm may choose. Values that are set here are not randomized.
struct SwarmKind {
  FaultOrder order;
  std::optional<std::chrono::milliseconds> first = {};
  std::optional<std::chrono::milliseconds> interval = {};
  std::optional<std::chrono::milliseconds> duration = {};
};

struct SwarmOptions {
  std::vector<SwarmKind> kinds;    // the candidates
  std::vector<std::string> allow;  // opt-in kinds that the plan allows; see FaultUse
  // Whether the plan specifies if faults must keep a majority. Otherwise the seed decides that too.
  bool majority_is_given = false;
};

// Returns every kind that a swarm may draw, with no values fixed.
std::vector<SwarmKind> every_kind();

// Throws UsageError if the backend and the number of nodes allow none of the swarm's kinds.
void refuse_idle(const SwarmOptions& options, const FaultScene& scene, const SourcePlace& place);

// Chooses the kinds for one run, and returns a stream for each. There is at least one, unless no
// kind is possible on this cluster. The result depends only on the arguments, and the draws for one
// kind do not depend on the other kinds.
std::vector<FaultStreamOptions> draw_swarm(const Random& random,
                                           const std::function<bool(Capability)>& can,
                                           const std::vector<NodeName>& nodes,
                                           const SwarmOptions& options);

}  // namespace faultrig
