// Finds nodes that have stopped responding, and takes the stacks of their threads.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "checkers/history/event.hpp"
#include "harness/cluster.hpp"
#include "harness/run/run_observer.hpp"

namespace faultrig {

// Follows the outcomes of one node's requests, to tell a recovery from the few failures of stale
// connections.
class Outage {
 public:
  // Returns whether this is a success that follows failures over some time.
  bool ends_with(bool is_success, Time time);

 private:
  std::optional<Time> first_failure_;
  Time last_failure_{};
};

// Tracks when each node last served a request, refused one or let one time out. A deadlocked
// follower keeps its port open while the others serve the clients, so only its timeouts give it
// away. A node that has lost its cluster still responds, but only with refusals.
//
// Cost: a lookup for each completed operation.
class Responsiveness {
 public:
  // Records a client's event. `names_leader` says that the response named another node as the
  // leader.
  void see(const Event& event, bool names_leader = false, bool is_before_faults = false);
  // The nodes that responded before `since`, and at which requests have only timed out from then
  // on. In some systems only the leader responds. So there are none unless two others still
  // respond, or one serves and all were serving when the faults began.
  std::vector<NodeName> silent_since(Time since) const;
  // The nodes that have refused requests from `since` on and served none, while another has. There
  // are none unless each of `all` was serving when the faults began. Naming the leader is serving.
  std::vector<NodeName> refusing_since(Time since, const std::vector<NodeName>& all) const;
  // Whether requests have failed from `since` on, and none has succeeded.
  bool has_only_failed_since(Time since) const { return failure_ >= since && success_ < since; }
  // Returns whether a response of `node` has named another node as the leader from `since` on.
  bool has_named_leader_since(Time since, const NodeName& node) const;
  // Whether the node kept serving some updates and redirecting others before the faults.
  bool is_shard(const NodeName& node) const;
  // Whether the node has refused nothing for a second from `since` on, and then named a leader.
  bool only_redirects_since(Time since, const NodeName& node) const;

 private:
  struct LastOutcomes {
    Time response = Time::min(), timeout = Time::min();
    Time service = Time::min(), refusal = Time::min(), leader_hint = Time::min();
    bool served_before_faults = false;
    bool was_last_hint = false;
    int updates_after_hints = 0;  // before the faults
  };
  Time success_ = Time::min(), failure_ = Time::min();  // the last, on any node
  std::map<NodeName, LastOutcomes> nodes_;
};

// Whether a request ended in a way that a working node would not explain. A dequeue may block.
bool may_show_outage(const Event& event);

// Takes the stack traces of the nodes' threads at the end of a live run, if a check of recovery has
// failed or an observer names a stuck node. This kills every running node, the stuck ones first,
// since the cause may be in any of them. The dumps are stored as nodes/NAME/threads.txt, and their
// summaries in the record.
void take_stacks_if_stuck(RunParts& parts, RunRecord& record);

}  // namespace faultrig
