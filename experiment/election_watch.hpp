// Checks that no two nodes lead in the same term, if the manifest's [roles] captures a term. A
// system with several replication groups names the group in the field `group`.
//
// The verdict is unknown if `leader_log` seems to match followers too. That is the case if the
// first term already has two leaders and one of their lines seems to be about another node, or if
// every node seems to lead that term before any fault without clearly saying so.
//
// Cost: one lookup and one entry for each election.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/plan/manifest.hpp"
#include "harness/run/run_observer.hpp"

namespace faultrig {

// Whether a line in which `node` mentions a leader seems to mean one of the other `nodes`.
bool is_about_other_leader(const std::string& line, const NodeName& node,
                           const std::vector<NodeName>& nodes);

class ElectionWatch final : public RunObserver {
 public:
  ElectionWatch(const TargetManifest& manifest, const RunPlan& plan);
  RunHooks attach(RunParts& parts) override;
  void on_trace(const TraceEvent& event) override;
  // Returns a reason to end the main phase once two nodes have led in the same term.
  Stop has_seen_enough() override;
  // Adds any violation by two leaders in one term to the record, or else why leaders could not be
  // checked. It does not repeat a violation that another observer has reported.
  void note_in(RunRecord& record) override;

 private:
  struct Claim {
    NodeName node;
    Time at{};
    std::string line;  // empty unless it is from `leader_log`
  };
  // Records a node's claim to lead a term, and checks it against the first claim for that term.
  void take(const TraceEvent& event, Time now);

  std::string leader_event_;  // empty: nothing is checked
  bool ends_run_;
  bool has_command_;  // the leader is found by `roles.leader_command`
  bool is_required_;  // the manifest asks for this check itself
  bool has_seen_leader_ = false;
  std::vector<NodeName> nodes_;
  std::map<std::pair<Value, std::int64_t>, Claim> leaders_;  // by group and term
  std::optional<BrokenInvariant> violation_;                 // the first one
  std::optional<Claim> claim_of_follower_;
  const FaultInjector* injector_ = nullptr;
  // The first term's leaders before any fault, if there are several.
  std::set<NodeName> first_leaders_;
  std::set<NodeName> early_leaders_;    // all that claimed to lead before any fault, in any term
  std::optional<Claim> unclear_claim_;  // one of their lines that a follower might log too
  std::string partial_term_;            // see describe_partial_number
  Driver* driver_ = nullptr;
};

}  // namespace faultrig
