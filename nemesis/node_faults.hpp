// Faults that degrade a running node: its wall clock, its disk and its threads.
#pragma once

#include <map>
#include <set>

#include "harness/cluster.hpp"
#include "nemesis/clock.hpp"
#include "nemesis/subject.hpp"
#include "nemesis/targets.hpp"

namespace faultrig {

// Injects clock faults: each fault shifts a clock by some amount, and the clock shows the sum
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

  ClockSetting wanted(const std::string& node, Time now) const;
  void set_clock(const std::string& node, Time now, Refusals& refused);
  // Reads the clocks that the fault pushes and sees whether they are where it pushed them.
  std::vector<FaultEvidence> read(const Injection& strike, FaultRecord& record, Time now);

  Cluster& cluster_;
  Aim& aim_;
  std::map<int, Injection> injections_;  // by the record's id
  std::set<std::string> skewed_;         // that we set and that may not be right again
};

// Injects disk faults into running nodes: synced writes take longer, by the sum of what all faults
// add; there is no room, or nothing works. A program that ends for that is started again when its
// disk is good.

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
    std::map<std::string, DiskCounters> before;  // of each node, as they were when it struck
    DiskRule rule;
    // Calls that it has disturbed, of those that a node has counted.
    std::uint64_t disturbed(const DiskCounters& now, const DiskCounters& then) const;
  };
  void set_disk(const std::string& node, Refusals& refused);
  void revive(const std::string& node);

  Cluster& cluster_;
  Aim& aim_;
  Presence& presence_;
  std::map<int, Injection> injections_;  // by the record's id
  std::set<std::string> ruled_;          // that got a rule from us and may still have it
  std::set<std::string> failed_;  // whose calls we let fail, so that their programs may have ended
};

// The fault `stall`: threads of a node are held up for a moment as they return from system calls,
// so that others overtake them. Where two such faults overlap, the stronger values hold.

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
  void apply(const std::string& node);
  void add_evidence(const std::string& node, std::uint64_t before, FaultRecord& record);

  Cluster& cluster_;
  Aim& aim_;
  std::map<int, Active> active_;   // by the record's id
  std::set<std::string> stalled_;  // nodes that may have a rule
};

}  // namespace faultrig
