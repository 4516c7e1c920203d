// The fault `operator`: a command or request from the manifest, such as a step-down or a
// compaction.
//
// The action runs once, in the background, and may outlast its fault. Its result is the evidence. A
// failed action only counts as a fault without effect, because a correct system may refuse it.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/cluster.hpp"
#include "nemesis/subject.hpp"
#include "nemesis/targets.hpp"

namespace faultrig {

// The handler for the `operator` fault.
class OperatorActions final : public Subject {
 public:
  // All must outlive this.
  OperatorActions(Cluster& cluster, Aim& aim, const Presence& presence)
      : cluster_(cluster), aim_(aim), presence_(presence) {}

  // Chooses the action and the nodes to run it on, without changing the cluster. Fills in the
  // record, and returns the resolved order that replays the fault.
  FaultOrder aim(const FaultDescription& fault, const FaultOrder& order,
                 FaultRecord& record) override;
  Damage damage_of(const FaultRecord&) const override { return {}; }
  // Starts the action on each target in the background. `tend` collects the results.
  void strike(FaultRecord& record, Time now) override;
  void prove(FaultRecord&, Time) override {}
  void release(const FaultRecord&, Time, Refusals&) override {}
  // Marks all running actions, on any node, for the next `tend` to cancel.
  void spare(const std::vector<std::string>&, Time, std::vector<FaultRecord>&, Refusals&) override {
    cancel_all();
  }
  void settle(const std::string&, Time, Refusals&) override {}
  // Marks all running actions for the next `tend` to cancel.
  void clear(Time, Refusals&) override { cancel_all(); }
  // Records the results of finished actions as evidence, and cancels those that are marked for it.
  // Returns the ids of the records that it has updated.
  std::vector<int> tend(std::vector<FaultRecord>& records) override;

 private:
  struct Running {
    int record = 0;
    NodeName node;
    bool is_cancelled = false;  // the next tend() ends it
  };
  void cancel_all();  // only marks the running actions; the next `tend` cancels them

  Cluster& cluster_;
  Aim& aim_;
  const Presence& presence_;
  std::map<int, Running> running_;  // by the cluster's id of the action
};

// "succeeded: OUTPUT" or "failed: OUTPUT".
std::string describe(const ActionResult& result);

// Returns one warning for each action that was run and never succeeded.
std::vector<std::string> failed_actions(const std::vector<FaultRecord>& records);

}  // namespace faultrig
