// `faultrig run --dry-run`: what a run on Kubernetes would touch and create, and the rights that it
// needs. The API server checks the agent pod against its admission rules without storing it.
#pragma once

#include "live/kubernetes/agent_pods.hpp"
#include "live/kubernetes/survey.hpp"

namespace faultrig::live {

// After printing, throws the EnvironmentError that a run would fail with.
void print_dry_run(const KubernetesOptions& options, const PodSurvey& survey,
                   const AgentPodPlan& agents);

}  // namespace faultrig::live
