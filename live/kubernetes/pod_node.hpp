// One node of a run: a pod, the pods that replace it, and the agent of whichever is the current
// one.
//
// Link faults are remembered here, and are set up again in a new pod before its address is
// announced to the other nodes. Until then the node is "away". Not thread-safe.
#pragma once

#include <chrono>
#include <deque>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "live/agent/agent_links.hpp"
#include "live/agent/pod_host.hpp"
#include "live/kubernetes/agent_pods.hpp"
#include "live/kubernetes/pod_facts.hpp"

namespace faultrig::live {

// Decides which exits of a pod's containers are reported to the supervisor, and when. It does no
// I/O.
//
// kubelet restarts containers on its own, and the API reports an exit late or only as `lastState`.
// The supervisor instead expects to see each exit while the log still ends with that process's
// final output. So an exit is queued and shown for a moment, and the log of the container's next
// process is held back until then. Exits that faultrig or a liveness probe caused are not shown.

class ContainerExits {
 public:
  using Moment = std::chrono::steady_clock::time_point;

  // Queues the new exits in a pod's status. With `is_initial`, they count as having happened before
  // the run.
  void observe(const PodFacts& pod, bool is_initial, Moment now);
  // Call this when the pod is gone, since its successor counts restarts from zero.
  void forget_pod() { logs_.clear(); }
  // `groups` are the control groups of the processes that we killed. Until `release`, the
  // supervisor regards the node as down and does not look for exits.
  void note_kill(const std::vector<std::string>& groups, Moment now);
  void release(Moment now);
  bool is_held() const { return is_held_; }
  bool was_killed(const std::string& container_id) const;

  // Returns the exit to report at this moment, such as "exit 2", if there is one.
  std::optional<std::string> show(Moment now);
  bool has_pending() const { return !pending_.empty(); }
  // For each container, the last restart whose log may be read.
  const std::map<std::string, std::int64_t>& readable_logs() const { return logs_; }
  int probe_restarts() const { return probe_restarts_; }

 private:
  struct Pending {
    std::string container;
    ContainerExit exit;
  };
  void finish_showing(Moment now);

  std::set<std::string> seen_;  // the ids of containers that have exited
  std::vector<std::string> killed_groups_;
  std::deque<Pending> pending_;
  Moment waiting_since_;  // the first pending exit waits for its log
  std::optional<Moment> shown_since_;
  std::map<std::string, std::int64_t> logs_;
  bool is_held_ = false;
  int probe_restarts_ = 0;
};

// Unless noted otherwise, members throw EnvironmentError if the agent refuses or is lost.
class PodNode {
 public:
  // Starts the agent without waiting for it. `agent_pods` must outlive this.
  PodNode(NodeName name, const PodFacts& pod, AgentPods& agent_pods, std::filesystem::path log);
  void begin_end();  // starts the agent's shutdown without waiting

  const NodeName& name() const { return name_; }
  const PodFacts& pod() const { return pod_; }
  bool is_gone() const { return is_gone_; }
  // The address at which the node's faults are in place; 0 while there is none.
  Ipv4 settled_address() const { return is_attached_ ? ipv4_of(agent_address_) : 0; }
  bool is_away() const { return !is_attached_ || pod_.is_terminating || is_being_deleted; }
  bool is_running() const;
  bool has_pending_exit() const { return exits_.has_pending(); }
  bool is_held_down() const { return exits_.is_held(); }

  // Applies a watch event about the node's pod, or about the pod that replaces it.
  void update(const PodEvent& event);
  // Starts an agent for a new pod, and sends the agent `view` if that has changed. Call it often.
  // The caller fills in the view's links, and this function the rest.
  void tend(PodView view, const std::vector<std::string>& commands);

  void start() { exits_.release(std::chrono::steady_clock::now()); }
  int kill();
  int pause();
  int resume();
  NodeStatus status();
  std::vector<std::string> remarks();  // never throws

  LinkAgent links{[this] { return is_attached_ ? agent_.get() : nullptr; }};
  bool is_being_deleted = false;     // we have asked for it, and the watch may not know yet
  std::string no_filter, no_packet;  // why its links cannot be cut or shaped

 private:
  void start_agent();
  void drop_agent();
  bool has_greeted();
  void attach(const PodView& view, const std::vector<std::string>& commands);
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

// What operators do to pods, as actions of the fault `operator`: deletion, eviction, and a rolling
// restart. Only one runs at a time, and none starts while a pod is still being replaced.
//
// A rolling restart deletes the pods from the last to the first and waits for each to be ready, as
// the StatefulSet controller does. `kubectl rollout restart` would change the StatefulSet, and
// could not be stopped when the run ends.

inline constexpr const char* delete_pod_action = "delete-pod";
inline constexpr const char* evict_pod_action = "evict-pod";
inline constexpr const char* rolling_restart_action = "rolling-restart";

class PodActions {
 public:
  // `nodes` must outlive this.
  PodActions(Kubectl kubectl, const std::vector<std::unique_ptr<PodNode>>& nodes)
      : kubectl_(std::move(kubectl)), nodes_(nodes) {}

  // Starts the action `name`, and returns an id for `result` and `cancel`.
  int begin(const std::string& name, PodNode& node);
  std::optional<ActionResult> result(int id) const;
  // Stops an action. A pod that is being deleted stays deleted, but no further one is.
  void cancel(int id);
  // Advances the running action. Call it often, each time after the agents have learned which nodes
  // are away.
  void tend();

 private:
  void request_deletion();
  void await_replacement();
  void finish(bool has_succeeded, std::string output);

  Kubectl kubectl_;
  const std::vector<std::unique_ptr<PodNode>>& nodes_;
  std::map<int, ActionResult> results_;
  int last_id_ = 0;

  // These describe the action that is running.
  int id_ = 0;  // 0 if there is none
  std::string name_;
  std::vector<PodNode*> remaining_;  // the last one is the current one
  PodFacts victim_;                  // its uid is empty until the request is sent
  std::optional<KubectlCall> call_;
};

}  // namespace faultrig::live
