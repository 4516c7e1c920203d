// Injects network faults: partitions, packet faults and faults between services. Each fault has one
// rule for each link that it affects, and a link gets the composition of all its rules
// (packet.hpp).
//
// A partition has no effect between nodes that do not talk to each other. So if one drops no packet
// in a live run, the next random partition is of another kind: it isolates one node after a partial
// partition, and otherwise separates clients from nodes.
#pragma once

#include <map>
#include <optional>

#include "harness/cluster.hpp"
#include "nemesis/partition.hpp"
#include "nemesis/service_links.hpp"
#include "nemesis/subject.hpp"
#include "nemesis/targets.hpp"

namespace faultrig {

// The handler for network faults.
class StruckLinks final : public Subject {
 public:
  // Both must outlive this.
  StruckLinks(Cluster& cluster, Aim& aim) : cluster_(cluster), aim_(aim) {}

  // Chooses the fault's links and their rules, without changing the cluster. Fills in the record,
  // and returns the resolved order that replays the fault.
  FaultOrder aim(const FaultDescription& fault, const FaultOrder& order,
                 FaultRecord& record) override;
  // Returns the links between nodes that the fault blocks. Delay and packet loss do not count.
  Damage damage_of(const FaultRecord& record) const override;
  // Applies the fault's rules to its links, after saving their packet counters as a baseline.
  void strike(FaultRecord& record, Time now) override;
  // Records how many packets the fault affected, and so whether it took effect. After a partition
  // that dropped none, it also selects another kind for the next one.
  void prove(FaultRecord& record, Time now) override;
  // Removes the fault's rules from its links, and keeps those of other faults. Errors are appended
  // to `refused`.
  void release(const FaultRecord& record, Time now, Refusals& refused) override;
  // Heals the links among the `core` nodes and the clients. Faults continue on all other links.
  void spare(const std::vector<std::string>& core, Time now, std::vector<FaultRecord>& records,
             Refusals& refused) override;
  // Does nothing, since `spare` has already updated the links.
  void settle(const std::string&, Time, Refusals&) override {}
  // Heals every link of the cluster. Errors are appended to `refused`.
  void clear(Time now, Refusals& refused) override;

 private:
  using Rules = std::map<Link, LinkRule>;
  // The state of one active fault.
  struct Injection {
    Rules rules;
    std::map<Link, LinkCounters> before;  // the counters when the fault was injected
  };

  // Chooses the links that a partition cuts and adds them to `rules`, without changing the cluster.
  // Fills in the record, and returns the resolved order that replays the fault.
  FaultOrder plan_partition(const FaultOrder& order, FaultRecord& record, Rules& rules);
  // Chooses the links for a packet fault and adds them to `rules`, without changing the cluster.
  // Fills in the record, and returns the resolved order that replays the fault.
  FaultOrder plan_packet_fault(const FaultOrder& order, FaultRecord& record, Rules& rules);
  // Sets each of these links to the composition of its active faults' rules. Uses only the map's
  // keys.
  void apply_rules(const Rules& links, Refusals& refused);
  // Returns the kind of partition to inject: the order's, or `fallback_kind_` if that may replace
  // it.
  std::string effective_partition_kind(const FaultOrder& order) const;
  // Returns whether the endpoint is a node of `core` or a client host.
  bool is_core_or_client(const std::string& name, const std::vector<std::string>& core) const;

  Cluster& cluster_;
  Aim& aim_;
  ServiceLinks service_links_;
  std::string_view fallback_kind_;       // set if the last partition between nodes dropped nothing
  bool has_missed_clients_ = false;      // the last partition of clients dropped nothing
  std::map<int, Injection> injections_;  // by the record's id
  // The current rule of each faulty link. It is nullopt if setting it failed, so the state is
  // unknown.
  std::map<Link, std::optional<LinkRule>> active_;
};

}  // namespace faultrig
