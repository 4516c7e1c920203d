// Performs the faults of a schedule, several at a time, records what they did, and undoes them.
//
// The injector only tracks which faults are active. Each `Subject` knows how to inject, verify and
// undo its own. Healing ends every fault, even one whose family has no `heal_rank`.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/cluster.hpp"
#include "harness/faults/fault_injector.hpp"
#include "harness/faults/roles.hpp"
#include "nemesis/fault.hpp"
#include "nemesis/members.hpp"
#include "nemesis/subject.hpp"
#include "nemesis/targets.hpp"

namespace faultrig {

class ClusterInjector : public FaultInjector {
 public:
  // Called with a record when its fault starts and again when it ends. May throw EnvironmentError.
  using RecordSink = std::function<void(const FaultRecord&)>;
  // `cluster` and `roles` must outlive the injector. `newcomer`, unless empty, is removed from the
  // cluster when the schedule begins, so that it can join later. Roles never select `spared` nodes.
  ClusterInjector(Cluster& cluster, const Roles& roles, Random random, RecordSink sink,
                  const NodeName& newcomer = "", std::set<NodeName> spared = {});

  // Executes a nemesis operation, which begins the schedule or starts, advances or stops a fault.
  // If the backend fails to inject a fault, undoes and records it, and returns `info` without
  // throwing.
  Completion apply(const Invocation& operation, Time now) override;
  // Ends all faults in the order of `heal_rank`. If a step fails, the others still run, and
  // EnvironmentError is thrown at the end. The next call retries what failed.
  void heal(Time now) override;
  // Heals the `core` nodes and their links to each other and to clients, while faults continue on
  // the other nodes. It tries every step, and then throws the first EnvironmentError, if any.
  void heal_within(const std::vector<std::string>& core, Time now) override;
  // Advances the faults' background work, such as membership changes and kills at crash sites, and
  // passes each updated record to the sink.
  void tend(Time now) override;
  // Describes the membership changes that are still pending. Returns "" if there are none.
  std::string unsettled() const override;
  // Returns the nodes that are currently not members of the cluster.
  std::set<std::string> outside() const override { return presence_.outside; }
  const std::vector<FaultRecord>& records() const override { return records_; }
  std::vector<CrashSite> crash_sites() const override;

 private:
  struct Strikable {  // a kind's catalog entry and its handler
    const FaultDescription* fault = nullptr;
    Subject* subject = nullptr;
  };
  struct ActiveFault {
    std::string slot;
    std::size_t record = 0;  // index in records_
    Strikable what;
  };
  using Active = std::vector<ActiveFault>;

  // Returns the catalog entry and the handler for a kind of fault. Both are null if it is unknown.
  Strikable find(const std::string& kind);
  // Returns the handler for the faults on this part of the cluster, such as its links or clocks.
  Subject& subject_of(FaultSubject subject);
  // Returns the fault handlers in the order in which they are healed.
  std::vector<Subject*> subjects();

  // Chooses the fault's targets, injects it and records it. Returns `fail` for an unknown kind or
  // an occupied slot, and `info` if injecting or recording fails.
  Completion start(const FaultOrder& order, Time now);
  // Takes the next step of the fault in the order's slot, as in a rolling restart.
  Completion step(const FaultOrder& order);
  // Ends the fault in the order's slot, if there is one. Returns `info` if that fails, else `ok`.
  Completion stop(const FaultOrder& order, Time now);
  // Chooses the fault's targets. If it must keep a majority, draws again a limited number of times
  // until one remains.
  void aim(const Strikable& what, const FaultOrder& order, FaultRecord& record);
  // Relabels a fault that was meant for the leader and hit another node.
  void rename_if_leader_missed(const FaultOrder& order, FaultOrder& exact, FaultRecord& record);
  std::size_t minority() const;  // the most nodes that may be lost
  // Returns the combined damage of the removed members and the active faults, leaving out any fault
  // that breaks the majority by itself.
  Damage damage_in_force() const;
  // Returns whether a majority stays up and connected if this fault is added to `others`.
  bool leaves_majority(const Strikable& what, const FaultRecord& record,
                       const Damage& others) const;
  // Stores the resolved order and its start time in `record.order`, for replays.
  void write_down(const FaultOrder& exact, FaultRecord& record) const;
  // Ends an active fault and writes its record.
  void finish(Active::iterator fault, Time now, Refusals& refused);
  // Returns the active fault that was started under this slot name, or `active_.end()`.
  Active::iterator in_slot(const std::string& slot);

  Cluster& cluster_;
  Aim aim_;
  RecordSink sink_;
  Presence presence_;
  StruckMembers* members_ = nullptr;                         // points into `struck_`
  std::map<FaultSubject, std::unique_ptr<Subject>> struck_;  // one for each FaultSubject
  std::vector<FaultRecord> records_;
  Active active_;              // in the order in which they started
  std::optional<Time> begun_;  // when begin-faults was applied
};

}  // namespace faultrig
