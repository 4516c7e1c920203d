// Starts the services of a manifest in the order of their dependencies, each when those that it
// depends on are ready. After that only faults stop and start nodes.
//
// The run asks for all nodes to start at once, and then probes until they are ready. This cluster
// holds those starts back, and each probe starts what has become possible. A service without a
// port may refuse connections. If it is a one-shot job that has finished, it counts as running, and
// is never started again.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/crash/log_follower.hpp"
#include "harness/plan/log_expression.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/run/forwarding_cluster.hpp"
#include "harness/run/run_observer.hpp"

namespace faultrig {

// Returns whether a warning says that a one-shot job finished under load, before the first fault.
bool is_about_job_under_load(const std::string& warning);

class ServiceStartup final : public ForwardingCluster, public RunObserver {
 public:
  // The arguments must outlive this. `timeout`, if set, replaces each service's `ready.within`.
  ServiceStartup(Cluster& cluster, const TargetManifest& manifest, const RunFolder& folder,
                 std::optional<std::chrono::milliseconds> timeout, int clock_speed);

  // Remembers the run's driver and injector, and subscribes to its phases.
  RunHooks attach(RunParts& parts) override;
  // Notes whether the run is still starting.
  void on_progress(const RunProgress& progress) override;
  // Returns the first replica that is not ready yet, if any.
  std::optional<AwaitedNode> unready_node() override;
  // Warns of jobs that finished under load, and corrects the evidence of faults that came too late
  // for them.
  void note_in(RunRecord& record) override;

  // Starts the node, but defers its first start until its dependencies are ready. Does nothing for
  // a one-shot job that has finished.
  void start(const NodeName& node) override;
  // Returns the node's status. A node whose start is deferred and a finished one-shot job both
  // count as running.
  NodeStatus status(const NodeName& node) override;
  // Tests connectivity, updates which replicas are ready, and starts those whose dependencies are.
  // Throws UnreadyTarget if a service exits or runs out of time during startup.
  Connectivity probe(std::chrono::milliseconds timeout) override;
  std::string version(const NodeName& node) const override;

 private:
  struct Replica {
    NodeName name;
    const Service* service;
    LogFollower log;
    std::optional<LogExpression> awaited_line = {};  // until it has been logged
    bool awaits_bootstrap = false;
    bool is_setting_up = false;
    std::optional<Time> deadline = {};  // for becoming ready; set when it starts
    bool is_ready = false;
    bool is_finished_job = false;
    Time finished{};
  };

  // Returns how long the replica may take to become ready, in real time.
  std::chrono::milliseconds timeout_of(const Replica& replica) const;
  // Updates `is_ready` from the log and the probe. Throws UnreadyTarget if the time has run out.
  void check_readiness(Replica& replica, const Connectivity& measured);
  // Whether its dependencies are ready. Replicas that use an SQL database also wait for their first
  // replica, unless they form a cluster.
  bool may_start(const Replica& replica) const;
  // Starts the replica for the first time, and sets its deadline for becoming ready.
  void launch(Replica& replica);
  // Whether it may be a one-shot job: it has no port, and either is never restarted, or has
  // dependents while no fault has been injected yet.
  bool may_be_job(const Replica& replica) const;
  // Whether it is a one-shot job that has dependents, and no sign of readiness other than its exit.
  bool is_awaited_job(const Replica& replica) const;
  // Whether an exit with status 0 must stay hidden until the run has started and can restart it.
  bool awaits_supervisor(const Replica& replica) const;
  bool has_dependents(const Service& service) const;

  const RunFolder& folder_;
  std::optional<std::chrono::milliseconds> timeout_;
  int clock_speed_;
  bool is_starting_ = true;
  Driver* driver_ = nullptr;
  const FaultInjector* injector_ = nullptr;
  std::vector<Replica> replicas_;
};

// Records the service that each node of an application belongs to, and which services got no
// requests.
void note_services(const TargetManifest& manifest, const std::set<NodeName>& unasked,
                   RunRecord& record);

}  // namespace faultrig
