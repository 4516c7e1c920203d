// The faults that operators cause: membership changes, and the commands that a manifest declares.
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

// Injects membership changes: a node leaves, joins, is replaced by an empty one.
//
// Idea: the faults in force say who is to be a member, and one node after the other is brought
// there: the system is told, in the way of its manifest, until it agrees. Only then the node that
// left is stopped, or the one that joins is started, with an empty disk. That takes as long as the
// system takes, so it goes on by tend(), also after the fault has ended. The answer of the system
// is the proof. One change after the other: more at once is what administrators are warned of.
// Many Rafts bring a node up to date before they admit it, so in a live run a joining node is
// started as soon as the cluster allows that (MemberControl::may_start_joining).
//
// `leave-isolated` does what they are warned of. It asks the leader for several removals at once,
// from the leader's own host, so that a partition does not stop the requests. Nobody can tell
// whether such a request will still take effect. So after the fault each of those nodes is replaced
// in the usual way, which makes it a member for certain.
// Source: Ongaro's dissertation, sections 4.1 and 4.2; etcd's page on reconfiguration at runtime.

class StruckMembers final : public Subject {
 public:
  // All must outlive this.
  StruckMembers(Cluster& cluster, Aim& aim, Presence& presence)
      : cluster_(cluster), aim_(aim), presence_(presence) {}

  // This one is outside from begin() to end(), but for when a `join` is active.
  void expect(const NodeName& newcomer) { newcomer_ = newcomer; }
  void begin() { has_begun_ = true; }
  void end() { has_begun_ = false; }
  void set_time(Time now) { now_ = now; }

  FaultOrder aim(const FaultDescription& fault, const FaultOrder& order,
                 FaultRecord& record) override;
  Damage damage_of(const FaultRecord& record) const override;
  void strike(FaultRecord& record, Time now) override;
  void prove(FaultRecord& record, Time now) override;
  void release(const FaultRecord& record, Time now, Refusals& refused) override;
  void spare(const std::vector<std::string>& core, Time now, std::vector<FaultRecord>& records,
             Refusals& refused) override;
  void settle(const std::string&, Time, Refusals&) override {}
  void clear(Time, Refusals&) override {}
  std::vector<int> tend(std::vector<FaultRecord>& records) override;

  // Which nodes are not yet what they are to be; empty: none.
  std::string unsettled() const;

 private:
  struct Injection {
    std::set<NodeName> out;                 // no members while it is active
    std::set<NodeName> in;                  // members, though they are newcomers
    std::set<NodeName> renewed;             // have yet to leave, and join at once
    NodeName leader = {};                   // of `leave-isolated`
    std::set<NodeName> asked = {};          // the nodes that the leader was asked to remove
    std::map<NodeName, int> removals = {};  // the ids of those requests, until they are collected
  };
  struct Change {
    NodeName node;
    MemberChange what{};
  };

  bool is_member(const NodeName& node) const { return !presence_.outside.contains(node); }
  bool is_down(const NodeName& node) const;
  void aim_at_leader(const FaultOrder& order, FaultRecord& record, Injection& strike);
  void collect_removals(Injection& strike, FaultRecord& record);
  void leave_unconfirmed(Injection& strike, Time now);
  bool may_be_removed(const NodeName& node) const;
  bool is_to_be_member(const NodeName& node) const;
  bool is_to_be_renewed(const NodeName& node) const;
  std::optional<Change> next_change() const;
  std::optional<Change> finish_change();
  void execute(const Change& change);

  Cluster& cluster_;
  Aim& aim_;
  Presence& presence_;
  NodeName newcomer_;
  bool has_begun_ = false;
  std::map<int, Injection> injections_;  // by the record's id
  std::map<NodeName, int> last_;         // the record of the last fault that was aimed at the node
  // What the system has been told of and has not agreed to.
  std::map<NodeName, MemberChange> told_;
  // The leader was asked to remove these nodes. Each must be replaced, but not before its time.
  std::map<NodeName, Time> unconfirmed_;
  std::set<NodeName> started_early_;  // before the system had agreed to add them
  Time now_{};
  std::string answer_;  // to the last one
};

// The fault `operator`: a command or request from the manifest, such as a step-down or a
// compaction.
//
// It runs once, beside the run, and may outlast its fault. Its result is the evidence. A failed
// action is only a fault without effect, because a correct system may refuse it.

class OperatorActions final : public Subject {
 public:
  // All must outlive this.
  OperatorActions(Cluster& cluster, Aim& aim, const Presence& presence)
      : cluster_(cluster), aim_(aim), presence_(presence) {}

  FaultOrder aim(const FaultDescription& fault, const FaultOrder& order,
                 FaultRecord& record) override;
  Damage damage_of(const FaultRecord&) const override { return {}; }
  void strike(FaultRecord& record, Time now) override;
  void prove(FaultRecord&, Time) override {}
  void release(const FaultRecord&, Time, Refusals&) override {}
  void spare(const std::vector<std::string>&, Time, std::vector<FaultRecord>&, Refusals&) override {
    cancel_all();
  }
  void settle(const std::string&, Time, Refusals&) override {}
  void clear(Time, Refusals&) override { cancel_all(); }
  std::vector<int> tend(std::vector<FaultRecord>& records) override;

 private:
  struct Running {
    int record = 0;
    NodeName node;
    bool is_cancelled = false;  // the next tend() ends it
  };
  void cancel_all();

  Cluster& cluster_;
  Aim& aim_;
  const Presence& presence_;
  std::map<int, Running> running_;  // by the cluster's id of the action
};

// "succeeded: OUTPUT" or "failed: OUTPUT".
std::string describe(const ActionResult& result);

// One warning for each action that was run and never succeeded.
std::vector<std::string> failed_actions(const std::vector<FaultRecord>& records);

}  // namespace faultrig
