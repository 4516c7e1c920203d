// Injects link faults: partitions and packet faults. Every fault has one rule a link; what is in
// force is their composition (packet.hpp).
//
// Nodes that do not talk to each other miss nothing when they are cut off from each other. So where
// such a partition was in vain in a live run, the next one that is left to chance keeps clients
// from nodes.
#pragma once

#include <map>
#include <optional>

#include "harness/cluster.hpp"
#include "nemesis/partition.hpp"
#include "nemesis/service_links.hpp"
#include "nemesis/subject.hpp"
#include "nemesis/targets.hpp"

namespace faultrig {

class StruckLinks final : public Subject {
 public:
  // Both must outlive this.
  StruckLinks(Cluster& cluster, Aim& aim) : cluster_(cluster), aim_(aim) {}

  FaultOrder aim(const FaultDescription& fault, const FaultOrder& order,
                 FaultRecord& record) override;
  Damage damage_of(const FaultRecord& record) const override;
  void strike(FaultRecord& record, Time now) override;
  void prove(FaultRecord& record, Time now) override;
  void release(const FaultRecord& record, Time now, Refusals& refused) override;
  void spare(const std::vector<std::string>& core, Time now, std::vector<FaultRecord>& records,
             Refusals& refused) override;
  void settle(const std::string&, Time, Refusals&) override {}  // spare has done it
  void clear(Time now, Refusals& refused) override;

 private:
  using Rules = std::map<Link, LinkRule>;
  struct Injection {
    Rules rules;
    std::map<Link, LinkCounters> before;  // as they were when it struck
  };

  FaultOrder aim_partition(const FaultOrder& order, FaultRecord& record, Rules& rules);
  FaultOrder aim_packets(const FaultOrder& order, FaultRecord& record, Rules& rules);
  void settle_rules(const Rules& links, Refusals& refused);
  // The kind that is meant, for an order that leaves it to chance.
  std::string kind_that_bites(const FaultOrder& order) const;
  bool is_inside(const std::string& end, const std::vector<std::string>& core) const;

  Cluster& cluster_;
  Aim& aim_;
  ServiceLinks service_links_;
  std::string_view fallback_kind_;       // set if the last partition between nodes dropped nothing
  std::map<int, Injection> injections_;  // by the record's id
  // Rules ordered and not cleared since; empty where an order was refused, so anything may hold.
  std::map<Link, std::optional<LinkRule>> active_;
};

}  // namespace faultrig
