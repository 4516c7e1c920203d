// Performs the faults of a schedule, several at a time, records what they did, and undoes them.
//
// What is struck, and how that is proven and undone, is each Subject's affair; here is only which
// faults are active. Healing ends every one of them, also one of a family that nobody ranked.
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
  // `cluster` and `roles` must outlive the injector.
  // `newcomer` leaves the system when faults may begin, so that it can join; empty: nobody does.
  ClusterInjector(Cluster& cluster, const Roles& roles, Random random, RecordSink sink,
                  const NodeName& newcomer = "", std::set<NodeName> spared = {});

  // What the machine refuses is undone, recorded and completed as info; it never throws for that.
  Completion apply(const Invocation& operation, Time now) override;
  // Ends everything by heal_rank. One refused step does not keep the others from being done; what
  // failed is tried again by the next heal. Throws EnvironmentError at the very end when a step
  // failed.
  void heal(Time now) override;
  void heal_within(const std::vector<std::string>& core, Time now) override;
  void tend(Time now) override;
  std::string unsettled() const override;
  std::set<std::string> outside() const override { return presence_.outside; }
  const std::vector<FaultRecord>& records() const override { return records_; }
  std::vector<CrashSite> crash_sites() const override;

 private:
  struct Strikable {  // what one kind of fault needs
    const FaultDescription* fault = nullptr;
    Subject* subject = nullptr;
  };
  struct ActiveFault {
    std::string slot;
    std::size_t record = 0;  // index in records_
    Strikable what;
  };
  using Active = std::vector<ActiveFault>;

  Strikable find(const std::string& kind);
  Subject& subject_of(FaultSubject subject);
  // In the order in which they are brought to rest.
  std::vector<Subject*> subjects();

  Completion start(const FaultOrder& order, Time now);
  Completion step(const FaultOrder& order);
  Completion stop(const FaultOrder& order, Time now);
  // Decides whom the order means; where it is to keep a majority, anew until one is left.
  void aim(const Strikable& what, const FaultOrder& order, FaultRecord& record);
  // A fault that was aimed at the leader and hit another node is recorded as what it was.
  void rename_if_leader_missed(const FaultOrder& order, FaultOrder& exact, FaultRecord& record);
  // Whether a majority is up and in touch with this fault beside those in force.
  std::size_t minority() const;  // the most nodes that may be lost
  Damage damage_in_force() const;
  bool leaves_majority(const Strikable& what, const FaultRecord& record,
                       const Damage& others) const;
  void write_down(const FaultOrder& exact, FaultRecord& record) const;
  // Takes the fault out of what is active and writes its record.
  void finish(Active::iterator fault, Time now, Refusals& refused);
  Active::iterator in_slot(const std::string& slot);

  Cluster& cluster_;
  Aim aim_;
  RecordSink sink_;
  Presence presence_;
  StruckMembers* members_ = nullptr;                         // among struck_
  std::map<FaultSubject, std::unique_ptr<Subject>> struck_;  // each of fault_subjects
  std::vector<FaultRecord> records_;
  Active active_;              // in the order in which they started
  std::optional<Time> begun_;  // when begin-faults was applied
};

}  // namespace faultrig
