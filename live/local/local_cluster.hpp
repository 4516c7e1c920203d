// Backend `local`: every node runs on this host, in its own network, PID, mount, UTS and IPC
// namespaces. Every client host is a network namespace, and the user-space switch connects them
// all.
//
// The cluster must be created inside run_in_sandbox.
#pragma once

#include <memory>

#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"
#include "harness/store.hpp"
#include "live/client_network.hpp"
#include "live/switch/network_namespace.hpp"

namespace faultrig::live {

// The plan's table [local], and the features that the plan's faults need.
struct LocalOptions {
  // Gives each node its own uptime, drawn from the seed, so that comparing the monotonic clocks of
  // two nodes fails as it would between real hosts.
  bool boot_times = true;
  // Makes waits for an absolute wall-clock time follow the node's clock too
  // (live/clock/trap_filter.hpp).
  bool trap_waits = false;
  bool has_clock_faults = false;
  bool has_disk_faults = false;  // power failures included
  bool has_stalls = false;
  // Whether a fast run goes back to normal speed before it blames the system for a delay.
  bool confirms = true;
  bool keeps_tmp = false;  // a node's /tmp and /dev/shm survive its restarts
};

// Returns why this backend does not support the capability, or an empty string if it does.
std::string local_cannot(Capability capability);

// Reads the plan's table [local], and which features its faults need. Throws UsageError.
LocalOptions local_options(const RunPlan& plan);

// Creates `plan.nodes` nodes n1, n2 ... and as many client hosts c1, c2 ... The network is up when
// this returns, but no node is running yet. `programs` is the folder that {bin} stands for.
std::unique_ptr<LiveCluster> make_local_cluster(const LocalOptions& options, const RunPlan& plan,
                                                const TargetManifest& manifest,
                                                const RunFolder& folder,
                                                const std::filesystem::path& programs,
                                                PortKind ports = PortKind::automatic);

}  // namespace faultrig::live
