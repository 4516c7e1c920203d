#include "live/kubernetes/dry_run.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdio>
#include <set>

#include "checkers/history/json.hpp"

namespace faultrig::live {

void print_dry_run(const KubernetesOptions& options, const PodSurvey& survey,
                   const AgentPodPlan& agents) {
  const Kubectl& kubectl = options.kubectl;
  fmt::print("A run would inject faults into these pods in namespace {} of context {}:\n",
             kubectl.name_space, kubectl.context);
  std::set<std::string> hosts;
  int number = 0;
  for (const PodFacts& pod : survey.pods) {
    fmt::print("  n{}  {} at {} on {}\n", ++number, pod.name, pod.address, pod.host);
    hosts.insert(pod.host);
  }
  const std::string definition = to_json(agents.definition(*hosts.begin(), 1));
  fmt::print(
      "\nIt would create one privileged pod like this on each Kubernetes node involved ({}), and "
      "delete it afterward:\n{}\n\nIt needs these rights in the namespace:\n",
      fmt::join(hosts, ", "), definition);
  const std::vector<KubernetesRight> rights = check_rights(options);
  for (const KubernetesRight& right : rights) {
    fmt::print("  {:<7}{:<19}{}\n", right.verb, right.resource,
               right.is_granted ? "granted" : "MISSING");
  }
  std::fflush(stdout);
  expect_rights(rights, kubectl);
  const KubectlResult trial =
      KubectlCall(kubectl, {"create", "--dry-run=server", "--validate=false", "--filename=-"},
                  definition)
          .finish();
  if (!trial.has_succeeded) throw kubectl.failure("cannot create the agent pod", trial.errors);
  fmt::print("\nThe API server would accept that pod. Nothing was created.\n");
}

}  // namespace faultrig::live
