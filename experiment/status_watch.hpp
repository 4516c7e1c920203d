// Watches what nodes log about their terms, votes and states during a live run.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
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

  // Subscribes to the log lines of a live run, if the manifest says how to read the nodes' status.
  // Call it before the LogWatch is attached.
  RunHooks attach(RunParts& parts) override;
  void on_event(const Event& event) override;
  // Updates how long each node has run undisturbed. It never stops the run.
  Stop on_tick() override;
  // Returns a reason to end the main phase once the logged terms, votes or states show a violation.
  Stop has_seen_enough() override;
  // Returns true once all running nodes have reported the same index, or the wait has timed out.
  bool has_settled(Duration waited) override;
  // Adds the violations and warnings about the nodes' terms, votes and states to the record.
  void note_in(RunRecord& record) override;

  ClusterControls controls() override {
    ClusterControls all = inner().controls();
    all.members = this;
    return all;
  }
  void start(const NodeName& node) override;
  // Returns the node's status from the wrapped cluster, and remembers whether it is running.
  NodeStatus status(const NodeName& node) override;
  // Marks the node as joining or leaving, and starts that membership change in the wrapped cluster.
  void tell_members(const NodeName& node, MemberChange change) override;
  // Returns the system's response once it has accepted the node's membership change, else nullopt.
  std::optional<std::string> members_answer(const NodeName& node) override {
    return inner().members().members_answer(node);
  }
  // Asks `node` to remove `other`, whose log is then ignored, and returns the id of that action.
  int begin_removal(const NodeName& node, const NodeName& other) override;

 private:
  // Tracks the clients' writes in flight, and tells the checker when a node acknowledges one.
  void note_write(const Event& event, const ClientCodec& codec);
  // Credits running time to the nodes that are up and have no fault other than a network fault.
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

}  // namespace faultrig
