// Injects clock faults: each fault shifts a clock by some amount, and the clock shows the sum
// (clock.hpp).
#pragma once

#include <map>
#include <set>

#include "harness/cluster.hpp"
#include "nemesis/clock.hpp"
#include "nemesis/subject.hpp"
#include "nemesis/targets.hpp"

namespace faultrig {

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
  struct Strike {
    std::set<std::string> nodes;
    ClockPush push;
  };

  ClockSetting wanted(const std::string& node, Time now) const;
  void set_clock(const std::string& node, Time now, Refusals& refused);
  // Reads the clocks that the fault pushes and sees whether they are where it pushed them.
  std::vector<FaultEvidence> read(const Strike& strike, FaultRecord& record, Time now);

  Cluster& cluster_;
  Aim& aim_;
  std::map<int, Strike> strikes_;  // by the record's id
  std::set<std::string> skewed_;   // that we set and that may not be right again
};

}  // namespace faultrig
