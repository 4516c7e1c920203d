// What operators do to pods, as actions of the fault `operator`: deletion, eviction, and a rolling
// restart. Only one runs at a time, and none starts while a pod is still being replaced.
//
// A rolling restart deletes the pods from the last to the first and waits for each to be ready, as
// the StatefulSet controller does. `kubectl rollout restart` would change the StatefulSet, and
// could not be stopped when the run ends.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "live/kubernetes/pod_node.hpp"

namespace faultrig::live {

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
  // Returns the result of the action with this id, or nothing if it has not finished.
  std::optional<ActionResult> result(int id) const;
  // Stops an action. A pod that is being deleted stays deleted, but no further one is.
  void cancel(int id);
  // Advances the running action. Call it often, each time after the agents have learned which nodes
  // are away.
  void advance();

 private:
  // Starts a kubectl call in the background that deletes or evicts the action's current pod.
  void request_deletion();
  // Checks the deleted pod without blocking, and finishes the action or moves on to the next pod
  // when that is due.
  void await_replacement();
  // Ends the running action and stores its result. Any remaining pods are left alone.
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
