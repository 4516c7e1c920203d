// Watches what nodes log about their terms, votes and states during a live run.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "experiment/log_watch.hpp"
#include "experiment/status_checker.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/run/forwarding_cluster.hpp"
#include "harness/run/run_observer.hpp"

namespace faultrig {

// Feeds a StatusChecker during a live run. It sits between the supervisor and the backend, so that
// it sees every start of a process and every membership change. After the final reads it gives the
// replicas a moment to reach the same index, so that their final states are compared.
//
// Cost: a pass over the recent faults ten times a second.
class StatusWatch final : public ForwardingCluster, public MemberControl, public RunObserver {
 public:
  // The arguments must outlive this.
  StatusWatch(Cluster& cluster, Driver& driver, LogWatch& logs, const TargetManifest& manifest,
              const RunPlan& plan);

  // Must be attached before the LogWatch, to whose lines it subscribes.
  RunHooks attach(RunParts& parts) override;
  void on_event(const Event& event) override;
  Stop on_tick() override;
  Stop has_seen_enough() override;
  bool has_settled(Duration waited) override;
  void note_in(RunRecord& record) override;

  ClusterControls controls() override {
    ClusterControls all = inner().controls();
    all.members = this;
    return all;
  }
  void start(const NodeName& node) override;
  NodeStatus status(const NodeName& node) override;
  void tell_members(const NodeName& node, MemberChange change) override;
  std::optional<std::string> members_answer(const NodeName& node) override {
    return inner().members().members_answer(node);
  }
  int begin_removal(const NodeName& node, const NodeName& other) override;

 private:
  void note_write(const Event& event, const ClientCodec& codec);
  void count_running_time(const std::vector<FaultRecord>& faults);

  Driver& driver_;
  LogWatch& logs_;
  StatusChecker checker_;
  bool is_active_ = false;
  bool ends_run_;
  bool has_prompt_logs_;      // a line is in the run folder as soon as the node has written it
  bool has_unseen_restarts_;  // systemd or Kubernetes may restart a node
  std::set<NodeName> running_, leaving_, joining_;
  std::map<ProcessId, Time> writes_;  // in flight, and when they were sent
  Time last_count_{};
  std::size_t ended_faults_ = 0;  // the fault records before this index have all ended
  const ClientCodec* codec_ = nullptr;
  const FaultInjector* injector_ = nullptr;
};

// Whether a line in which `node` mentions a leader seems to mean one of the other `nodes`.
bool is_about_other_leader(const std::string& line, const NodeName& node,
                           const std::vector<NodeName>& nodes);

// Checks that no two nodes lead in the same term, if the manifest's [roles] captures a term. A
// system with several replication groups names the group in the field `group`.
//
// The verdict is unknown if `leader_log` seems to match followers too. That is the case if the
// first term already has two leaders and one of their lines seems to be about another node, or if
// every node seems to lead that term before any fault without clearly saying so.
//
// Cost: one lookup and one entry for each election.

class ElectionWatch final : public RunObserver {
 public:
  ElectionWatch(const TargetManifest& manifest, const RunPlan& plan);
  RunHooks attach(RunParts& parts) override;
  void on_trace(const TraceEvent& event) override;
  Stop has_seen_enough() override;
  // Call this after the other observers, which may have reported the same violation.
  void note_in(RunRecord& record) override;

 private:
  struct Claim {
    NodeName node;
    Time at{};
    std::string line;  // empty unless it is from `leader_log`
  };
  void take(const TraceEvent& event, Time now);

  std::string leader_event_;  // empty: nothing is checked
  bool ends_run_;
  bool has_command_;  // the leader is found by `roles.leader_command`
  bool has_seen_leader_ = false;
  std::vector<NodeName> nodes_;
  std::map<std::pair<Value, std::int64_t>, Claim> leaders_;  // by group and term
  std::optional<BrokenInvariant> violation_;                 // the first one
  std::optional<Claim> claim_of_follower_;
  const FaultInjector* injector_ = nullptr;
  // the first term's leaders before any fault, if there are several
  std::set<NodeName> first_leaders_;
  std::optional<Claim> unclear_claim_;  // one of their lines that a follower might log too
  std::string partial_term_;            // see describe_partial_number
  Driver* driver_ = nullptr;
};

}  // namespace faultrig
