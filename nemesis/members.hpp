// Injects membership changes: a node leaves, joins, or is replaced by an empty one.
//
// The active faults determine which nodes should be members. For each difference, the manifest's
// command or request is retried until the system accepts it, and its response is the evidence. Only
// then is a leaving node stopped, or a joining node started with an empty disk. This may outlast
// the fault, so `tend` drives it. Changes are made one at a time, as operators are advised to do.
// Many Raft implementations bring a node up to date before they admit it, so a live run starts a
// joining node as soon as MemberControl::may_start_joining allows.
//
// `leave-isolated` deliberately ignores that advice. It asks the leader for several removals at
// once, from the leader's own host, so that a partition does not stop the requests. They might take
// effect at any later time, so each of those nodes is replaced normally after the fault, which
// makes it a member for certain.
//
// Source: Ongaro's dissertation, sections 4.1 and 4.2; etcd's page on runtime reconfiguration.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/cluster.hpp"
#include "nemesis/subject.hpp"
#include "nemesis/targets.hpp"

namespace faultrig {

// The handler for membership faults.
class StruckMembers final : public Subject {
 public:
  // All must outlive this.
  StruckMembers(Cluster& cluster, Aim& aim, Presence& presence)
      : cluster_(cluster), aim_(aim), presence_(presence) {}

  // Sets the node that is kept out of the cluster from `begin` to `end`, except during a `join`
  // fault.
  void expect(const NodeName& newcomer) { newcomer_ = newcomer; }
  // Marks the start of the fault schedule. From now on `tend` keeps the node that is reserved for
  // `join` faults out of the cluster, except during such a fault.
  void begin() { has_begun_ = true; }
  // Marks the end of the fault schedule, so that `tend` adds the node that was reserved for `join`
  // faults back to the cluster.
  void end() { has_begun_ = false; }
  void set_time(Time now) { now_ = now; }

  // Chooses the nodes that are to join, leave or be replaced, without changing the cluster. Fills
  // in the record, and returns the resolved order that replays the fault.
  FaultOrder aim(const FaultDescription& fault, const FaultOrder& order,
                 FaultRecord& record) override;
  // Returns the nodes that the fault removes or has yet to replace.
  Damage damage_of(const FaultRecord& record) const override;
  // Attributes the targets' next membership changes to this fault; `tend` makes them. For
  // `leave-isolated`, it asks the leader for the removals at once.
  void strike(FaultRecord& record, Time now) override;
  // Records the results of the leader's removal requests at the fault's end, and cancels unfinished
  // ones. If the fault has had no effect, it records that too.
  void prove(FaultRecord& record, Time now) override;
  // Ends the fault, so that later calls of `tend` restore the membership.
  void release(const FaultRecord& record, Time now, Refusals& refused) override;
  // Ends all membership faults, whatever `core` is, so that `tend` makes every node a member again.
  void spare(const std::vector<std::string>& core, Time now, std::vector<FaultRecord>& records,
             Refusals& refused) override;
  void settle(const std::string&, Time, Refusals&) override {}
  void clear(Time, Refusals&) override {}
  // Advances the membership changes: requests the next one, and stops or starts the nodes that
  // leave or join. Returns the ids of the records that it has updated.
  std::vector<int> tend(std::vector<FaultRecord>& records) override;

  // Describes the membership changes that are still pending. Returns "" if there are none.
  std::string unsettled() const;

 private:
  struct Injection {
    std::set<NodeName> out;                 // nodes that are removed while the fault is active
    std::set<NodeName> in;                  // newcomers that are members while it is active
    std::set<NodeName> renewed;             // nodes that must still leave, and then rejoin at once
    NodeName leader = {};                   // for `leave-isolated`
    std::set<NodeName> asked = {};          // the nodes that the leader was asked to remove
    std::map<NodeName, int> removals = {};  // the ids of those requests, until they are collected
  };
  struct Change {
    NodeName node;
    MemberChange what{};
  };

  bool is_member(const NodeName& node) const { return !presence_.outside.contains(node); }
  bool is_down(const NodeName& node) const;
  // For `leave-isolated`: chooses the other nodes that the leader will be asked to remove.
  void aim_at_leader(const FaultOrder& order, FaultRecord& record, Injection& strike);
  // Records the results of the leader's removal requests, and cancels those still running.
  void collect_removals(Injection& strike, FaultRecord& record);
  // Marks the nodes that the leader was asked to remove for replacement, after time to step down.
  void leave_unconfirmed(Injection& strike, Time now);
  // False while a `leave-isolated` fault targets the node, and for a short time afterwards.
  bool may_be_removed(const NodeName& node) const;
  // Returns whether the active faults call for the node to be a member, whether or not it is one
  // now.
  bool is_to_be_member(const NodeName& node) const;
  // Whether the node must still leave and then rejoin.
  bool is_to_be_renewed(const NodeName& node) const;
  // Returns the change to request now, if any. Joins come first, and two members always remain.
  std::optional<Change> next_change() const;
  // Requests the next change, if any, and returns a pending one that the system has accepted.
  std::optional<Change> finish_change();
  // Stops or starts the node, once the system has accepted the change.
  void execute(const Change& change);

  Cluster& cluster_;
  Aim& aim_;
  Presence& presence_;
  NodeName newcomer_;
  bool has_begun_ = false;
  std::map<int, Injection> injections_;  // by the record's id
  std::map<NodeName, int> last_;         // the id of the last fault that targeted each node
  // The changes that were requested and that the system has not accepted yet.
  std::map<NodeName, MemberChange> pending_changes_;
  // Nodes that the leader was asked to remove. Each must be replaced, but not before the given
  // time.
  std::map<NodeName, Time> unconfirmed_;
  std::set<NodeName> started_early_;  // before the system had agreed to add them
  Time now_{};
  std::string answer_;  // the system's response to the last change
};

}  // namespace faultrig
