// Builds a FaultOrder from a plan's options, and checks that the cluster supports it.
#pragma once

#include <string>
#include <vector>

#include "harness/plan/options.hpp"
#include "nemesis/fault.hpp"
#include "nemesis/targets.hpp"

namespace faultrig {

// Returns an order with the targets and parameters that the options set. Throws UsageError for an
// unknown target or a number out of range.
FaultOrder read_order(const std::string& kind, const Options& options, const FaultScene& scene);

// Returns why this kind of fault cannot be injected in the scene, or "" if it can.
std::string why_impossible(const std::string& kind, const FaultScene& scene);
// Throws UsageError if the kind cannot be injected in the scene. `word` is the kind or family that
// the plan names at `place`.
void refuse_impossible(const std::string& word, const std::string& kind, const FaultScene& scene,
                       const SourcePlace& place);
// Throws UsageError if the order names a link that the cluster does not have.
void refuse_unknown_links(const FaultOrder& order, const FaultScene& scene,
                          const SourcePlace& place);
// Throws UsageError if the cluster has too few nodes for the fault to have any effect.
void refuse_too_few(const std::string& kind, const std::vector<std::string>& targets,
                    const FaultScene& scene, const SourcePlace& place);

}  // namespace faultrig
