// One node of a run: a pod, the pods that replace it, and the agent of whichever is the current
// one.
//
// Link faults are remembered here, and are set up again in a new pod before its address is
// announced to the other nodes. Until then the node is "away". Not thread-safe.
#pragma once

#include <chrono>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "live/agent/agent_links.hpp"
#include "live/agent/pod_host.hpp"
#include "live/kubernetes/agent_pods.hpp"
#include "live/kubernetes/container_exits.hpp"
#include "live/kubernetes/pod_facts.hpp"

namespace faultrig::live {

// Unless noted otherwise, members throw EnvironmentError if the agent refuses or is lost.
class PodNode {
 public:
  // Starts the agent without waiting for it. `agent_pods` must outlive this.
  PodNode(NodeName name, const PodFacts& pod, AgentPods& agent_pods, std::filesystem::path log);
  void begin_shutdown();  // starts the agent's shutdown without waiting

  const NodeName& name() const { return name_; }
  const PodFacts& pod() const { return pod_; }
  // Returns whether the node's pod has been deleted and no replacement has been seen yet.
  bool is_gone() const { return is_gone_; }
  // Returns the pod's address once its agent is set up and has applied the link faults, or else 0.
  Ipv4 settled_address() const { return is_attached_ ? ipv4_of(agent_address_) : 0; }
  // Returns whether the pod is being deleted, or has no agent that is set up yet.
  bool is_away() const { return !is_attached_ || pod_.is_terminating || is_being_deleted; }
  // Returns whether the agent is set up, the pod is not terminating, and all its containers run. A
  // paused node counts as running.
  bool is_running() const;
  bool has_pending_exit() const { return exits_.has_pending(); }
  // Returns whether `kill` has been called without a `start` since, even if kubelet has restarted
  // the containers.
  bool is_held_down() const { return exits_.is_held(); }

  // Applies a watch event about the node's pod, or about the pod that replaces it.
  void update(const PodEvent& event);
  // Starts an agent for a new pod, and sends the agent `view` if that has changed. Call it often.
  // The caller fills in the view's links, and this function the rest.
  void reconcile(PodView view, const std::vector<std::string>& commands);

  // Only stops regarding the node as killed, since it is kubelet that restarts the containers.
  void start() { exits_.release(std::chrono::steady_clock::now()); }
  // Kills the processes of the pod's containers, and returns how many ended. The node counts as
  // stopped until `start`, although kubelet restarts the containers by itself.
  int kill();
  // Sends SIGSTOP to the pod's processes. Returns how many stopped, or 0 if it has no agent.
  int pause();
  // Sends SIGCONT to the pod's processes. Returns how many resumed, or 0 if it has no agent.
  int resume();
  NodeStatus status();
  std::vector<std::string> remarks();  // notes for the run's report; never throws

  LinkAgent links{[this] { return is_attached_ ? agent_.get() : nullptr; }};
  bool is_being_deleted = false;     // we have asked for it, and the watch may not know yet
  std::string no_filter, no_packet;  // why its links cannot be cut or shaped

 private:
  void start_agent();
  // Saves the agent's packet counters and starts its shutdown, leaving the node without an agent.
  void drop_agent();
  // Whether the agent is up. A replacement agent that failed to start is discarded, to be tried
  // again a few times.
  bool has_greeted();
  // Sends a new agent the view, the active link faults and the manifest's commands.
  void attach(const PodView& view, const std::vector<std::string>& commands);
  // Starts timing an outage for `remarks`, unless one is being timed already.
  void note_outage(const char* cause);

  const NodeName name_;
  AgentPods& agent_pods_;
  const std::filesystem::path log_;
  const std::string first_uid_;
  PodFacts pod_;
  bool is_gone_ = false, is_paused_ = false, has_logs_ = true;
  ContainerExits exits_;

  std::unique_ptr<AgentCaller> agent_, old_agent_;
  std::string agent_address_;
  bool is_attached_ = false, was_attached_ = false;
  int failed_starts_ = 0;
  AgentMessage sent_view_;

  std::optional<std::pair<std::string, ContainerExits::Moment>> outage_;  // its cause and start
  std::map<std::string, std::vector<double>> outage_seconds_;             // by cause
};

}  // namespace faultrig::live
