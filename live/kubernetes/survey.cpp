#include "live/kubernetes/survey.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdio>
#include <set>
#include <thread>

#include "checkers/history/json.hpp"

namespace faultrig::live {
namespace {

// A LabelSelector in the syntax of `kubectl --selector`.
std::string selector_text(const Value& selector) {
  const auto text_of = [](const Value& value) {
    return value.is_string() ? value.as_string() : "";
  };
  std::vector<std::string> terms;
  if (const Value& labels = value_at(selector, {"matchLabels"}); labels.is_map()) {
    for (const auto& [key, value] : labels.as_map()) terms.push_back(key + "=" + text_of(value));
  }
  for (const Value& expression : list_at(selector, {"matchExpressions"})) {
    const std::string key = expression.string_or("key", "");
    const std::string relation = expression.string_or("operator", "");
    std::vector<std::string> values;
    for (const Value& value : list_at(expression, {"values"})) values.push_back(text_of(value));
    if (relation == "Exists" || relation == "DoesNotExist") {
      terms.push_back(relation == "Exists" ? key : "!" + key);
    } else {
      terms.push_back(fmt::format("{} {} ({})", key, relation == "In" ? "in" : "notin",
                                  fmt::join(values, ",")));
    }
  }
  return fmt::format("{}", fmt::join(terms, ","));
}

void read_statefulset(const KubernetesOptions& options, PodSurvey& survey) {
  const Value all = options.kubectl.json({"get", "statefulsets", "--output=json"},
                                         "cannot list the StatefulSets");
  std::vector<std::string> names;
  for (const Value& set : list_at(all, {"items"})) {
    names.push_back(value_at(set, {"metadata"}).string_or("name", ""));
    if (names.back() != options.statefulset) continue;
    survey.selector = selector_text(value_at(set, {"spec", "selector"}));
    survey.owner_uid = value_at(set, {"metadata"}).string_or("uid", "");
    survey.replicas = static_cast<std::size_t>(value_at(set, {"spec"}).integer_or("replicas", 1));
    survey.allows_faults = has_opt_in_label(set);
    return;
  }
  throw UsageError(
      fmt::format("namespace {} of context {} has no StatefulSet `{}`", options.kubectl.name_space,
                  options.kubectl.context, options.statefulset),
      names.empty() ? "check the namespace, or choose the pods with `selector`"
                    : did_you_mean(options.statefulset, names));
}

void expect_testable(const PodSurvey& survey, const KubernetesOptions& options) {
  if (!survey.allows_faults && !options.statefulset.empty()) {
    throw UsageError(fmt::format("StatefulSet {} does not allow faults", options.statefulset),
                     "if its pods may be killed and cut off, run: " + opt_in_command(options));
  }
  for (const PodFacts& pod : survey.pods) {
    if (!survey.includes(pod)) {
      throw UsageError(fmt::format("pod {} does not allow faults", pod.name),
                       fmt::format("if it may be killed and cut off, add the label {}=true to its "
                                   "pod template; otherwise narrow the selector",
                                   opt_in_label));
    }
    if (pod.uses_host_network) {
      throw UsageError(fmt::format("pod {} uses the network of its Kubernetes node", pod.name),
                       "a partition would cut off the whole node; deploy it without hostNetwork");
    }
    if (pod.has_ipv6 && pod.address.empty()) {
      throw UsageError(fmt::format("the primary address of pod {} is not IPv4", pod.name),
                       "the backend `kubernetes` does not support IPv6");
    }
    main_container(pod, options);
  }
}

// Empty if all pods are ready.
std::string why_unready(const PodSurvey& survey) {
  for (const PodFacts& pod : survey.pods) {
    if (pod.is_ready && !pod.address.empty()) continue;
    return fmt::format("pod {} is not ready ({})", pod.name,
                       pod.is_terminating     ? "Terminating"
                       : pod.obstacle.empty() ? pod.phase
                                              : pod.obstacle);
  }
  if (survey.pods.size() == survey.replicas) return "";
  return fmt::format("there are {} pods instead of {}", survey.pods.size(), survey.replicas);
}

}  // namespace

PodSurvey list_pods(const KubernetesOptions& options) {
  PodSurvey survey;
  survey.selector = options.selector;
  if (!options.statefulset.empty()) read_statefulset(options, survey);
  const Value all = options.kubectl.json(
      {"get", "pods", "--selector=" + survey.selector, "--output=json"}, "cannot list the pods");
  for (const Value& item : list_at(all, {"items"})) {
    PodFacts pod = pod_facts_of(item);
    if (survey.owner_uid.empty() || survey.includes(pod)) survey.pods.push_back(std::move(pod));
  }
  if (survey.pods.empty()) {
    throw UsageError(options.statefulset.empty()
                         ? fmt::format("the selector `{}` matches no pod", options.selector)
                         : fmt::format("StatefulSet {} has no pods", options.statefulset),
                     fmt::format("see kubectl --context {} --namespace {} get pods --show-labels",
                                 options.kubectl.context, options.kubectl.name_space));
  }
  std::ranges::sort(survey.pods, {},
                    [](const PodFacts& pod) { return std::pair(pod.name.size(), pod.name); });
  if (options.statefulset.empty()) survey.replicas = survey.pods.size();
  survey.allows_faults =
      survey.allows_faults || std::ranges::all_of(survey.pods, &PodFacts::allows_faults);
  return survey;
}

PodSurvey survey_pods(const KubernetesOptions& options) {
  const auto deadline = std::chrono::steady_clock::now() + options.ready_timeout;
  for (bool is_first = true;; is_first = false) {
    PodSurvey survey = list_pods(options);
    expect_testable(survey, options);
    const std::string why = why_unready(survey);
    if (why.empty()) return survey;
    if (std::chrono::steady_clock::now() >= deadline) {
      throw EnvironmentError(
          "cannot start the run:", why, 0,
          fmt::format("a run needs a healthy cluster; see kubectl --context {} --namespace {} "
                      "describe pods, or raise kubernetes.ready_timeout_s",
                      options.kubectl.context, options.kubectl.name_space));
    }
    if (is_first)
      fmt::print(stderr, "{}; waiting up to {} s\n", why, options.ready_timeout.count());
    std::this_thread::sleep_for(std::chrono::seconds(1));
  }
}

const ContainerFacts& main_container(const PodFacts& pod, const KubernetesOptions& options) {
  std::vector<std::string> names;
  for (const ContainerFacts& container : pod.containers) {
    if (options.container.empty() || container.name == options.container) return container;
    names.push_back(container.name);
  }
  throw UsageError(fmt::format("pod {} has no container `{}`", pod.name, options.container),
                   did_you_mean(options.container, names));
}

std::string opt_in_command(const KubernetesOptions& options) {
  return fmt::format("kubectl --context {} --namespace {} label statefulset {} {}=true",
                     options.kubectl.context, options.kubectl.name_space, options.statefulset,
                     opt_in_label);
}

std::vector<KubernetesPermission> check_kubernetes_permissions(const KubernetesOptions& options) {
  std::vector<KubernetesPermission> rights = {{"get", "pods"},    {"list", "pods"},
                                              {"watch", "pods"},  {"create", "pods"},
                                              {"delete", "pods"}, {"create", "pods/exec"}};
  if (options.may_evict) rights.push_back({"create", "pods/eviction"});
  if (!options.statefulset.empty()) rights.push_back({"list", "statefulsets.apps"});
  std::vector<KubectlCall> calls;
  for (const KubernetesPermission& right : rights) {
    const std::size_t slash = right.resource.find('/');
    std::vector<std::string> question = {"auth", "can-i", right.verb,
                                         right.resource.substr(0, slash)};
    if (slash != std::string::npos) {
      question.push_back("--subresource=" + right.resource.substr(slash + 1));
    }
    calls.emplace_back(options.kubectl, question);
  }
  for (std::size_t i = 0; i < rights.size(); ++i) {
    const KubectlResult result = calls[i].finish();
    if (!result.has_succeeded && !result.output.starts_with("no")) {
      throw options.kubectl.failure("cannot check your rights", result.errors);
    }
    rights[i].is_granted = result.has_succeeded;
  }
  return rights;
}

void require_kubernetes_permissions(const std::vector<KubernetesPermission>& rights,
                                    const Kubectl& kubectl) {
  std::vector<std::string> missing;
  for (const KubernetesPermission& right : rights) {
    if (!right.is_granted) missing.push_back(right.verb + " " + right.resource);
  }
  if (missing.empty()) return;
  throw EnvironmentError(
      "cannot start the run:",
      fmt::format("in namespace {}, the user of context {} may not {}", kubectl.name_space,
                  kubectl.context, fmt::join(missing, ", ")),
      0, "ask for a Role with these rights, such as integrations/kubernetes/role.yaml");
}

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
  const std::vector<KubernetesPermission> rights = check_kubernetes_permissions(options);
  for (const KubernetesPermission& right : rights) {
    fmt::print("  {:<7}{:<19}{}\n", right.verb, right.resource,
               right.is_granted ? "granted" : "MISSING");
  }
  std::fflush(stdout);
  require_kubernetes_permissions(rights, kubectl);
  const KubectlResult trial =
      KubectlCall(kubectl, {"create", "--dry-run=server", "--validate=false", "--filename=-"},
                  definition)
          .finish();
  if (!trial.has_succeeded) throw kubectl.failure("cannot create the agent pod", trial.errors);
  fmt::print("\nThe API server would accept that pod. Nothing was created.\n");
}

}  // namespace faultrig::live
