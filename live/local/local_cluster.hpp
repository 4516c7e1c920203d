// Backend `local`: every node in its own network, PID, mount, UTS and IPC namespaces on this
// machine, every client machine a network namespace, all joined by the user-space switch.
//
// Must be made inside run_in_sandbox.
#pragma once

#include <memory>

#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"
#include "harness/store.hpp"
#include "live/client_network.hpp"
#include "live/switch/network_namespace.hpp"

namespace faultrig::live {

// What a plan says of this backend, in its table [local], and what its faults ask of it.
struct LocalOptions {
  // Whether every node has been up for another length of time, drawn from the seed, so that
  // comparing the monotonic clocks of two nodes fails here as it would between machines.
  bool boot_times = true;
  // Whether waits until a time of the wall clock are ended by the node's clock too
  // (live/clock/trap_filter.hpp).
  bool trap_waits = false;
  bool has_clock_faults = false;
  bool has_disk_faults = false;  // power failures included
  bool has_stalls = false;
  // Whether a fast run goes back to normal speed before it blames the system for a delay.
  bool confirms = true;
};

// As Cluster::cannot.
std::string local_cannot(Capability capability);

// Throws UsageError.
LocalOptions local_options(const RunPlan& plan);

// plan.nodes nodes n1..., and as many client machines c1.... `programs` is the folder that {bin}
// stands for. Network and switch are up when this returns; no node runs yet.
std::unique_ptr<LiveCluster> make_local_cluster(const LocalOptions& options, const RunPlan& plan,
                                                const TargetManifest& manifest,
                                                const RunFolder& folder,
                                                const std::filesystem::path& programs,
                                                PortKind ports = PortKind::automatic);

}  // namespace faultrig::live
