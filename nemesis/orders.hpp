// From the options of a plan to an order, or to a refusal that says what to do.
#pragma once

#include <string>
#include <vector>

#include "harness/plan/options.hpp"
#include "nemesis/fault.hpp"
#include "nemesis/targets.hpp"

namespace faultrig {

// Targets and parameters of the kind as far as the options give them. Throws UsageError for an
// unknown target and for a number out of bounds.
FaultOrder read_order(const std::string& kind, const Options& options, const FaultScene& scene);

// Why this kind cannot be done there; empty when it can.
std::string why_impossible(const std::string& kind, const FaultScene& scene);
// Throw UsageError. `word` is what the plan says at `place`: the kind or its family.
void refuse_impossible(const std::string& word, const std::string& kind, const FaultScene& scene,
                       const SourcePlace& place);
void refuse_unknown_links(const FaultOrder& order, const FaultScene& scene,
                          const SourcePlace& place);
void refuse_too_few(const std::string& kind, const std::vector<std::string>& targets,
                    const FaultScene& scene, const SourcePlace& place);

}  // namespace faultrig
