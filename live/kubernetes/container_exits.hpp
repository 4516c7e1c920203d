// Decides which exits of a pod's containers are reported to the supervisor, and when. It does no
// I/O.
//
// kubelet restarts containers on its own, and the API reports an exit late or only as `lastState`.
// The supervisor instead expects to see each exit while the log still ends with that process's
// final output. So an exit is queued and shown for a moment, and the log of the container's next
// process is held back until then. Exits that faultrig or a liveness probe caused are not shown.
#pragma once

#include <chrono>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "live/kubernetes/pod_facts.hpp"

namespace faultrig::live {

class ContainerExits {
 public:
  using Moment = std::chrono::steady_clock::time_point;

  // Queues the new exits in a pod's status. With `is_initial`, they count as having happened before
  // the run.
  void observe(const PodFacts& pod, bool is_initial, Moment now);
  // Forgets which log file each container has reached. Call this when the pod is gone, since its
  // successor counts restarts from zero.
  void forget_pod() { logs_.clear(); }
  // Records that we killed the processes with these control groups, so that their exits are not
  // reported. It also suspends all reporting of exits until `release`.
  void note_kill(const std::vector<std::string>& groups, Moment now);
  // Resumes reporting exits and advancing the logs, which `note_kill` has suspended.
  void release(Moment now);
  // Returns whether the node counts as killed by a fault: `note_kill` was called, and `release` has
  // not followed.
  bool is_held() const { return is_held_; }
  // Returns whether faultrig itself killed a process of this container.
  bool was_killed(const std::string& container_id) const;

  // Returns the exit to report at this moment, such as "exit 2", if there is one.
  std::optional<std::string> show(Moment now);
  bool has_pending() const { return !pending_.empty(); }
  // For each container, the last restart whose log may be read.
  const std::map<std::string, std::int64_t>& readable_logs() const { return logs_; }
  // Returns how many exits seemed to be caused by a failed liveness probe.
  int probe_restarts() const { return probe_restarts_; }

 private:
  struct Pending {
    std::string container;
    ContainerExit exit;
  };
  // Removes the first pending exit if `show` has returned it.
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

}  // namespace faultrig::live
