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
