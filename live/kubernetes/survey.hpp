// Finds the pods of a run, and refuses whatever would make the run unsafe or pointless. It only
// reads from the cluster.
#pragma once

#include <string>
#include <vector>

#include "live/kubernetes/agent_pods.hpp"
#include "live/kubernetes/kubernetes_options.hpp"
#include "live/kubernetes/pod_facts.hpp"

namespace faultrig::live {

struct PodSurvey {
  std::string selector;
  std::string owner_uid;       // of the StatefulSet; empty if the pods are chosen by a selector
  std::size_t replicas = 0;    // how many pods there should be
  bool allows_faults = false;  // the StatefulSet or every pod has the opt-in label
  std::vector<PodFacts> pods;  // in the order of their ordinals or names

  // Whether a pod that matches the selector may be tested.
  bool includes(const PodFacts& pod) const {
    return owner_uid.empty() ? pod.allows_faults : pod.owner_uid == owner_uid;
  }
};

// Lists the pods of the StatefulSet or selector, whether or not they are ready. Throws
// EnvironmentError, or UsageError if nothing matches.
PodSurvey list_pods(const KubernetesOptions& options);
// Lists the pods to test, requires the opt-in label, and waits up to `ready_timeout` for all to be
// ready. Throws EnvironmentError, or UsageError if nothing matches.
PodSurvey survey_pods(const KubernetesOptions& options);

// The container in which the manifest's commands run. Throws UsageError if there is none.
const ContainerFacts& main_container(const PodFacts& pod, const KubernetesOptions& options);
// The command that adds the opt-in label to the StatefulSet.
std::string opt_in_command(const KubernetesOptions& options);

struct KubernetesPermission {
  std::string verb, resource;  // "create", "pods/exec"
  bool is_granted = false;
};
// Asks the API server about each right that the run needs. Throws EnvironmentError.
std::vector<KubernetesPermission> check_kubernetes_permissions(const KubernetesOptions& options);
// Throws EnvironmentError that names the missing ones.
void require_kubernetes_permissions(const std::vector<KubernetesPermission>& rights,
                                    const Kubectl& kubectl);

// Prints, for `faultrig run --dry-run`, what a run would touch and create and the rights that it
// needs. The API server checks the agent pod against its admission rules without storing it. After
// printing, throws the EnvironmentError that the run would fail with, if any.
void print_dry_run(const KubernetesOptions& options, const PodSurvey& survey,
                   const AgentPodPlan& agents);

}  // namespace faultrig::live
