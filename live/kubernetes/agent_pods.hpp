// The only objects that a run creates: one privileged pod on each Kubernetes node involved.
//
// No registry of ours is needed. The pod starts a shell from any image, faultrig_agent is streamed
// in through `kubectl exec`, and the shell becomes its guard (live/agent/pod_programs.hpp). A pod
// that is abandoned exits by itself. A file in the run folder tells `faultrig clean` where it is.
#pragma once

#include <atomic>
#include <filesystem>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "live/kubernetes/pod_facts.hpp"

namespace faultrig::live {

struct AgentPodPlan {
  Kubectl kubectl;
  std::string run;  // unique, and a part of each pod's name
  std::string image;
  Value pull_secrets;

  // Returns the Kubernetes manifest of the agent pod for the Kubernetes node `host`.
  Value definition(const std::string& host, int number) const;
};

class AgentPods {
 public:
  // Creates nothing yet.
  AgentPods(AgentPodPlan plan, const std::filesystem::path& program,
            const std::filesystem::path& run_folder);
  ~AgentPods();  // deletes the pods
  AgentPods(const AgentPods&) = delete;
  AgentPods& operator=(const AgentPods&) = delete;

  // Returns the agent pod on that Kubernetes node, and starts one if none is running there.
  // Thread-safe. Throws EnvironmentError.
  PodFacts pod_on_host(const std::string& host,
                       const std::function<bool()>& is_cancelled = nullptr);
  // Makes calls of `pod_on_host` give up.
  void abandon() { is_abandoned_ = true; }
  const AgentPodPlan& plan() const { return plan_; }

 private:
  struct Host {
    std::mutex mutex;
    PodFacts pod;
    std::chrono::steady_clock::time_point last_used;
  };
  // Creates an agent pod on the Kubernetes node `host`, waits until it runs, and uploads
  // faultrig_agent into it. Throws EnvironmentError.
  PodFacts start(const std::string& host, const std::function<bool()>& is_cancelled);
  PodFacts await_running(const std::string& name, const std::function<bool()>& is_cancelled);
  void upload(const PodFacts& pod);  // copies faultrig_agent into the pod

  const AgentPodPlan plan_;
  const std::string program_;  // the bytes of faultrig_agent
  const std::filesystem::path record_;
  std::atomic<bool> is_abandoned_ = false;
  std::atomic<int> created_ = 0;
  std::mutex mutex_;  // guards the map
  std::map<std::string, Host> hosts_;
};

// The arguments of kubectl that run `faultrig_agent kubernetes ARGUMENTS` in an agent pod.
std::vector<std::string> agent_invocation(const PodFacts& agent_pod,
                                          const std::vector<std::string>& arguments);

// Deletes the agent pods of the runs below `runs` that are no longer running, and returns a line
// for each.
std::vector<std::string> remove_left_agent_pods(const std::filesystem::path& runs);

}  // namespace faultrig::live
