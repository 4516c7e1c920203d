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

  // Chooses the nodes and the shift of their clocks, without changing the cluster. Fills in the
  // record, and returns the resolved order that replays the fault.
  FaultOrder aim(const FaultDescription& fault, const FaultOrder& order,
                 FaultRecord& record) override;
  Damage damage_of(const FaultRecord&) const override { return {}; }
  // Skews the targets' clocks. For a jump or a strobe, it records the measured offsets as evidence.
  void strike(FaultRecord& record, Time now) override;
  // Measures the offsets that a drift or a freeze has caused by the fault's end, and records them
  // as evidence.
  void prove(FaultRecord& record, Time now) override;
  // Removes this fault's shift from its nodes' clocks, and keeps those of other faults. Errors are
  // appended to `refused`.
  void release(const FaultRecord& record, Time now, Refusals& refused) override;
  // Removes the `core` nodes from every clock fault, after recording the effect of drifts and
  // freezes so far. `settle` then resets their clocks.
  void spare(const std::vector<std::string>& core, Time now, std::vector<FaultRecord>& records,
             Refusals& refused) override;
  // Sets a skewed node's clock to what the remaining faults call for, or to the true time if there
  // are none. Errors are appended to `refused`.
  void settle(const std::string& node, Time now, Refusals& refused) override;
  // Resets every clock that may still be skewed. Call it once no fault is active.
  void clear(Time now, Refusals& refused) override;

 private:
  struct Injection {
    std::set<std::string> nodes;
    ClockPush push;
  };

  // Returns the combined setting of all active faults on the node.
  ClockSetting wanted(const std::string& node, Time now) const;
  // Sets the node's clock to the sum of its active faults. Errors are appended to `refused`.
  void set_clock(const std::string& node, Time now, Refusals& refused);
  // Returns the measured offsets of the fault's clocks as evidence, and marks the record as having
  // taken effect if one is shifted as intended.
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

  // Chooses the nodes and the rule for their disks, without changing the cluster. Fills in the
  // record, and returns the resolved order that replays the fault.
  FaultOrder aim(const FaultDescription& fault, const FaultOrder& order,
                 FaultRecord& record) override;
  // Returns the targets as unavailable if their disks are full or failing, and none if only slow.
  Damage damage_of(const FaultRecord& record) const override;
  // Makes the targets' disks slow, full or failing, after saving their counters as a baseline.
  void strike(FaultRecord& record, Time now) override;
  // Records as evidence how many calls the fault failed or delayed on each node, and whether the
  // node exited.
  void prove(FaultRecord& record, Time now) override;
  // Ends the disk fault, and restarts the nodes that exited if their disks work again. Errors are
  // appended to `refused`.
  void release(const FaultRecord& record, Time now, Refusals& refused) override;
  // Removes the `core` nodes from every disk fault, after recording whether it affected them.
  // `settle` then heals their disks.
  void spare(const std::vector<std::string>& core, Time now, std::vector<FaultRecord>& records,
             Refusals& refused) override;
  // Sets the node's disk to what the remaining faults call for, and restarts an exited node once
  // its disk works. Errors are appended to `refused`.
  void settle(const std::string& node, Time now, Refusals& refused) override;
  // Heals every disk that may still have a fault, and restarts the nodes that exited after disk
  // errors. Call it once no fault is active.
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

  // Chooses the nodes, and how often and how long their threads stall, without changing the
  // cluster. Fills in the record, and returns the resolved order that replays the fault.
  FaultOrder aim(const FaultDescription& fault, const FaultOrder& order,
                 FaultRecord& record) override;
  Damage damage_of(const FaultRecord&) const override { return {}; }
  // Starts stalling the targets' threads, after saving their stall counts as a baseline.
  void strike(FaultRecord& record, Time now) override;
  // Records as evidence how many stalls each target has had during the fault.
  void prove(FaultRecord& record, Time now) override;
  // Ends this fault's stalls, and keeps those of other faults. Errors are appended to `refused`.
  void release(const FaultRecord& record, Time now, Refusals& refused) override;
  // Removes the `core` nodes from every stall fault, and records their stalls so far. `settle` then
  // stops the stalls.
  void spare(const std::vector<std::string>& core, Time now, std::vector<FaultRecord>& records,
             Refusals& refused) override;
  // Sets the node's stall rule to what the remaining faults call for. Errors are appended to
  // `refused`.
  void settle(const std::string& node, Time now, Refusals& refused) override;
  // Stops the stalls on every node that may still have them. Call it once no fault is active.
  void clear(Time now, Refusals& refused) override;

 private:
  struct Active {
    StallRule rule;
    std::map<std::string, std::uint64_t> counts_before;  // by node
  };
  // Sets the node's stall rule from its active faults, or clears it if there are none.
  void apply(const std::string& node);
  // Records how many stalls the node has had since its count was `before`. If there were any, it
  // marks the fault as having taken effect.
  void add_evidence(const std::string& node, std::uint64_t before, FaultRecord& record);

  Cluster& cluster_;
  Aim& aim_;
  std::map<int, Active> active_;   // by the record's id
  std::set<std::string> stalled_;  // nodes that may have a rule
};

}  // namespace faultrig
