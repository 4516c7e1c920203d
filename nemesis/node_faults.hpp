// Faults that degrade a running node: its wall clock, its disk and its threads.
#pragma once

#include <map>
#include <set>

#include "harness/cluster.hpp"
#include "nemesis/clock.hpp"
#include "nemesis/subject.hpp"
#include "nemesis/targets.hpp"

namespace faultrig {

// Injects clock faults. Each fault shifts a clock by some amount, and the clock shows the sum
// (clock.hpp).
class StruckClocks final : public Subject {
 public:
  // Both must outlive this.
  StruckClocks(Cluster& cluster, Aim& aim) : cluster_(cluster), aim_(aim) {}

  FaultOrder aim(const FaultDescription& fault, const FaultOrder& order,
                 FaultRecord& record) override;
  Damage damage_of(const FaultRecord&) const override { return {}; }
  void strike(FaultRecord& record, Time now) override;
  void prove(FaultRecord& record, Time now) override;
  void release(const FaultRecord& record, Time now, Refusals& refused) override;
  void spare(const std::vector<std::string>& core, Time now, std::vector<FaultRecord>& records,
             Refusals& refused) override;
  void settle(const std::string& node, Time now, Refusals& refused) override;
  void clear(Time now, Refusals& refused) override;

 private:
  struct Injection {
    std::set<std::string> nodes;
    ClockPush push;
  };

  // Returns the combined setting of all active faults on the node.
  ClockSetting wanted(const std::string& node, Time now) const;
  void set_clock(const std::string& node, Time now, Refusals& refused);
  // Measures the fault's clocks, and checks that they are shifted as intended.
  std::vector<FaultEvidence> read(const Injection& strike, FaultRecord& record, Time now);

  Cluster& cluster_;
  Aim& aim_;
  std::map<int, Injection> injections_;  // by the record's id
  std::set<std::string> skewed_;         // nodes whose clocks may still be wrong
};

// Injects disk faults into running nodes: slow syncs, whose delays add up, a full disk, or I/O
// errors. A program that exits because of them is restarted once its disk is healthy.
class StruckDisks final : public Subject {
 public:
  // All three must outlive this.
  StruckDisks(Cluster& cluster, Aim& aim, Presence& presence)
      : cluster_(cluster), aim_(aim), presence_(presence) {}

  FaultOrder aim(const FaultDescription& fault, const FaultOrder& order,
                 FaultRecord& record) override;
  Damage damage_of(const FaultRecord& record) const override;
  void strike(FaultRecord& record, Time now) override;
  void prove(FaultRecord& record, Time now) override;
  void release(const FaultRecord& record, Time now, Refusals& refused) override;
  void spare(const std::vector<std::string>& core, Time now, std::vector<FaultRecord>& records,
             Refusals& refused) override;
  void settle(const std::string& node, Time now, Refusals& refused) override;
  void clear(Time now, Refusals& refused) override;

 private:
  struct Injection {
    std::map<std::string, DiskCounters> before;  // each node's counters at injection
    DiskRule rule;
    // Returns how many calls the fault has affected between two readings of a node's counters.
    std::uint64_t disturbed(const DiskCounters& now, const DiskCounters& then) const;
  };
  // Applies the combined rule of the node's active faults. Once its disk works again, restarts the
  // node if it has exited.
  void set_disk(const std::string& node, Refusals& refused);
  // Restarts a node that exited while its disk was failing.
  void restart_if_exited(const std::string& node);

  Cluster& cluster_;
  Aim& aim_;
  Presence& presence_;
  std::map<int, Injection> injections_;  // by the record's id
  std::set<std::string> ruled_;          // nodes that may still have a disk rule
  std::set<std::string> failed_;         // nodes that got disk errors, and so may have exited
};

// Injects the fault `stall`, which briefly delays a node's threads as they return from system
// calls, so that other threads overtake them. If two such faults overlap, the stronger values
// apply.
class ThreadStalls final : public Subject {
 public:
  // Both must outlive this.
  ThreadStalls(Cluster& cluster, Aim& aim) : cluster_(cluster), aim_(aim) {}

  FaultOrder aim(const FaultDescription& fault, const FaultOrder& order,
                 FaultRecord& record) override;
  Damage damage_of(const FaultRecord&) const override { return {}; }
  void strike(FaultRecord& record, Time now) override;
  void prove(FaultRecord& record, Time now) override;
  void release(const FaultRecord& record, Time now, Refusals& refused) override;
  void spare(const std::vector<std::string>& core, Time now, std::vector<FaultRecord>& records,
             Refusals& refused) override;
  void settle(const std::string& node, Time now, Refusals& refused) override;
  void clear(Time now, Refusals& refused) override;

 private:
  struct Active {
    StallRule rule;
    std::map<std::string, std::uint64_t> counts_before;  // by node
  };
  // Sets the node's stall rule from its active faults, or clears it if there are none.
  void apply(const std::string& node);
  void add_evidence(const std::string& node, std::uint64_t before, FaultRecord& record);

  Cluster& cluster_;
  Aim& aim_;
  std::map<int, Active> active_;   // by the record's id
  std::set<std::string> stalled_;  // nodes that may have a rule
};

}  // namespace faultrig
