#include "live/kubernetes/agent_pods.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "checkers/history/json.hpp"
#include "harness/store.hpp"
#include "live/agent/pod_programs.hpp"
#include "live/journal.hpp"

namespace faultrig::live {
namespace {

constexpr const char* agent_pods_record = "agent-pods.json";
constexpr const char* pod_run_label = "faultrig/run";
constexpr std::chrono::seconds agent_pod_timeout{120};
constexpr std::chrono::seconds agent_deletion_timeout{20};
constexpr std::chrono::milliseconds agent_deletion_interval{250};
// Its guard exits after half a minute without an agent, so one that was used just now still runs.
constexpr std::chrono::seconds agent_pod_freshness{10};
constexpr const char* image_advice =
    "the image needs sh, sleep, head and chmod; name one that has them, such as "
    "kubernetes.image = \"busybox\"";

// Returns the names of the pods once they are gone. Throws EnvironmentError.
std::vector<std::string> delete_agent_pods(const Kubectl& kubectl, const std::string& run) {
  const std::string action = "cannot delete the agent pods";
  const std::string selector = fmt::format("--selector={}={}", pod_run_label, run);
  const auto list = [&] {
    const Value all = kubectl.json({"get", "pods", selector, "--output=json"}, action);
    std::vector<PodFacts> pods;
    for (const Value& item : list_at(all, {"items"})) pods.push_back(pod_facts_of(item));
    return pods;
  };
  std::vector<std::string> names;
  for (const PodFacts& pod : list()) names.push_back(pod.name);
  if (names.empty()) return names;
  const KubectlResult result =
      KubectlCall(kubectl, {"delete", "pods", selector, "--wait=false"}, "", agent_deletion_timeout)
          .finish();
  if (!result.has_succeeded) throw kubectl.failure(action, result.errors);
  const auto deadline = std::chrono::steady_clock::now() + agent_deletion_timeout;
  for (std::vector<PodFacts> left = list(); !left.empty(); left = list()) {
    const PodFacts& pod = left.front();
    if (!pod.is_terminating) {
      throw kubectl.failure(action, fmt::format("pod {} still exists", pod.name));
    }
    if (std::chrono::steady_clock::now() > deadline) {
      throw kubectl.failure(action, fmt::format("pod {} is still terminating after {} s", pod.name,
                                                agent_deletion_timeout.count()));
    }
    std::this_thread::sleep_for(agent_deletion_interval);
  }
  return names;
}

}  // namespace

Value AgentPodPlan::definition(const std::string& host, int number) const {
  const std::string script = fmt::format(
      "n=0; until [ -e {0}/uploaded ]; do n=$((n + 1)); [ $n -le 120 ] && sleep 1 || exit 1; done; "
      "exec {1} kubernetes guard",
      agent_pod_folder, agent_pod_program);
  const Value container = Value::map({
      {"name", "agent"},
      {"image", image},
      {"imagePullPolicy", "IfNotPresent"},
      {"command", Value::list({"sh", "-c", script})},
      {"securityContext", Value::map({{"privileged", true}, {"runAsUser", 0}})},
      {"resources", Value::map({{"requests", Value::map({{"memory", "32Mi"}})}})},
      {"volumeMounts",
       Value::list(
           {Value::map({{"name", "agent"}, {"mountPath", agent_pod_folder}}),
            Value::map({{"name", "logs"}, {"mountPath", agent_pod_logs}, {"readOnly", true}})})},
  });
  const Value spec = Value::map({
      {"nodeName", host},
      {"hostPID", true},
      {"restartPolicy", "Never"},
      {"terminationGracePeriodSeconds", 5},
      {"automountServiceAccountToken", false},
      {"imagePullSecrets", pull_secrets},
      {"tolerations", Value::list({Value::map({{"operator", "Exists"}})})},
      {"containers", Value::list({container})},
      {"volumes",
       Value::list(
           {Value::map({{"name", "agent"}, {"emptyDir", Value::map({})}}),
            Value::map({{"name", "logs"}, {"hostPath", Value::map({{"path", agent_pod_logs}})}})})},
  });
  const Value metadata = Value::map({
      {"name", fmt::format("faultrig-{}-{}", run, number)},
      {"labels", Value::map({{"app.kubernetes.io/managed-by", "faultrig"}, {pod_run_label, run}})},
      {"annotations",
       Value::map({{"sidecar.istio.io/inject", "false"}, {"linkerd.io/inject", "disabled"}})},
  });
  return Value::map(
      {{"apiVersion", "v1"}, {"kind", "Pod"}, {"metadata", metadata}, {"spec", spec}});
}

AgentPods::AgentPods(AgentPodPlan plan, const std::filesystem::path& program,
                     const std::filesystem::path& run_folder)
    : plan_(std::move(plan)),
      program_(read_file(program)),
      record_(run_folder / agent_pods_record) {
  write_file(record_, to_json(Value::map({{"context", plan_.kubectl.context},
                                          {"namespace", plan_.kubectl.name_space},
                                          {"run", plan_.run}})));
}

AgentPods::~AgentPods() {
  try {
    if (created_ > 0) delete_agent_pods(plan_.kubectl, plan_.run);
    std::filesystem::remove(record_);
  } catch (const std::exception& error) {
    std::fprintf(stderr, "warning: %s; run `faultrig clean` later\n", error.what());
  }
}

PodFacts AgentPods::pod_on_host(const std::string& host,
                                const std::function<bool()>& is_cancelled) {
  std::unique_lock map_lock(mutex_);
  Host& known = hosts_[host];
  map_lock.unlock();
  const std::lock_guard lock(known.mutex);
  if (!known.pod.name.empty() &&
      std::chrono::steady_clock::now() > known.last_used + agent_pod_freshness) {
    known.pod = pod_facts_of(plan_.kubectl.json({"get", "pod", known.pod.name, "--output=json"},
                                                "cannot find the agent pod"));
  }
  if (known.pod.phase != "Running") known.pod = start(host, is_cancelled);
  known.last_used = std::chrono::steady_clock::now();
  return known.pod;
}

PodFacts AgentPods::start(const std::string& host, const std::function<bool()>& is_cancelled) {
  const Value definition = plan_.definition(host, ++created_);
  const KubectlResult result =
      KubectlCall(plan_.kubectl, {"create", "--validate=false", "--filename=-"},
                  to_json(definition))
          .finish();
  if (!result.has_succeeded) {
    throw plan_.kubectl.failure("cannot create the agent pod", result.errors);
  }
  PodFacts pod =
      await_running(value_at(definition, {"metadata"}).string_or("name", ""), is_cancelled);
  upload(pod);
  return pod;
}

PodFacts AgentPods::await_running(const std::string& name,
                                  const std::function<bool()>& is_cancelled) {
  const auto deadline = std::chrono::steady_clock::now() + agent_pod_timeout;
  PodWatch watch(plan_.kubectl, "fieldSelector=metadata.name%3D" + name);
  PodFacts pod;
  while (std::chrono::steady_clock::now() < deadline) {
    if (is_abandoned_ || (is_cancelled && is_cancelled())) {
      throw EnvironmentError("stopped waiting for", "the agent pod " + name, EINTR);
    }
    for (PodEvent& event : watch.read(std::chrono::milliseconds(100))) pod = std::move(event.pod);
    if (pod.phase == "Running" && !pod.address.empty()) return pod;
    if (pod.phase == "Failed" || pod.obstacle.find("Err") != std::string::npos ||
        pod.obstacle.starts_with("ImagePullBackOff") || pod.obstacle.starts_with("Invalid")) {
      break;
    }
  }
  const std::string why = !pod.obstacle.empty()   ? pod.obstacle
                          : pod.phase == "Failed" ? "its shell did not run"
                                                  : "it is still pending";
  throw EnvironmentError(
      "cannot start", fmt::format("the agent pod {} with the image {}: {}", name, plan_.image, why),
      0, image_advice);
}

void AgentPods::upload(const PodFacts& pod) {
  const std::string script =
      fmt::format("head -c {0} >{1} && chmod +x {1} && {1} --version && : >{2}/uploaded",
                  program_.size(), agent_pod_program, agent_pod_folder);
  const KubectlResult result =
      KubectlCall(plan_.kubectl,
                  {"exec", "--stdin", "--container=agent", pod.name, "--", "sh", "-c", script},
                  program_, agent_pod_timeout)
          .finish();
  if (result.has_succeeded) return;
  throw EnvironmentError(
      "cannot run", fmt::format("faultrig_agent in pod {}: {}", pod.name, result.errors), 0,
      fmt::format("the Kubernetes node must have this host's CPU architecture, and {}",
                  image_advice));
}

std::vector<std::string> agent_invocation(const PodFacts& agent_pod,
                                          const std::vector<std::string>& arguments) {
  std::vector<std::string> words = {"exec", "--stdin",         "--container=agent", agent_pod.name,
                                    "--",   agent_pod_program, "kubernetes"};
  words.insert(words.end(), arguments.begin(), arguments.end());
  return words;
}

std::vector<std::string> remove_left_agent_pods(const std::filesystem::path& runs) {
  const std::vector<Leftover> open_runs = clean_leftovers(runs);
  std::vector<std::string> lines;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(runs, ignored)) {
    const std::filesystem::path record = entry.path() / agent_pods_record;
    const bool is_running = std::ranges::any_of(open_runs, [&](const Leftover& run) {
      return run.is_running && run.folder == entry.path();
    });
    if (is_running || entry.is_symlink() || !std::filesystem::exists(record, ignored)) continue;
    try {
      const Value place = parse_json(read_file(record));
      const Kubectl kubectl{place.string_or("context", ""), place.string_or("namespace", "")};
      if (kubectl.context.empty() || kubectl.name_space.empty()) continue;
      for (const std::string& pod : delete_agent_pods(kubectl, place.string_or("run", ""))) {
        lines.push_back(
            fmt::format("deleted the agent pod {} in namespace {}", pod, kubectl.name_space));
      }
      std::filesystem::remove(record, ignored);
    } catch (const JsonError&) {  // it was killed while writing this, before it created a pod
      std::filesystem::remove(record, ignored);
    }
  }
  return lines;
}

}  // namespace faultrig::live
