// Waits for a target to become ready, and explains a failure with its nodes' last log lines.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/cluster.hpp"
#include "harness/errors.hpp"
#include "harness/run/run_observer.hpp"
#include "harness/run/run_record.hpp"
#include "harness/store.hpp"

namespace faultrig {

// Returns how the node exited, or its state, if it is not running. Returns "" if it is.
std::string why_down(Cluster& cluster, const NodeName& node);
// Adds a warning for each node that is not running although all faults were healed. Returns whether
// at least one node is running.
bool warn_of_missing_nodes(Cluster& cluster, std::vector<std::string>& warnings);

// The lines in a node's log that enclose the manifest's setup command.
inline constexpr const char* setup_begin_line = "faultrig: setting up";
inline constexpr const char* setup_end_line = "faultrig: set up";
// Returns whether the logs show that some node is still running its setup command. That command has
// its own timeout, after which the node exits.
bool is_setting_up(const Cluster& cluster, const RunFolder* folder);

// The error for a cluster that did not become ready. It names the responsible node and has the last
// lines of its log.
struct UnreadyTarget : EnvironmentError {
  UnreadyTarget(NodeName who, EndCause how, std::string why, const std::string& hint,
                std::optional<LastLines> written)
      : EnvironmentError("the cluster did not become ready:", std::move(why), 0, hint),
        node(std::move(who)),
        cause(how),
        last_lines(std::move(written)) {}
  NodeName node;
  EndCause cause;  // why the node exited, if it did
  std::optional<LastLines> last_lines;
};

// Throws UnreadyTarget if a node has exited during startup. `folder` holds the logs and may be
// null.
void throw_if_node_exited(Cluster& cluster, const RunFolder* folder);

// Throws UnreadyTarget for a node that was reachable, but did not report that it was ready.
[[noreturn]] void throw_node_not_ready(const AwaitedNode& awaited,
                                       std::chrono::milliseconds timeout, const RunFolder* folder);

// Throws UnreadyTarget for a node that could not be reached within `timeout`.
[[noreturn]] void throw_node_unreachable(Cluster& cluster, const Connectivity& measured,
                                         std::chrono::milliseconds timeout,
                                         const RunFolder* folder);

// Waits until all nodes are reachable and ready. `wait` sleeps between probes. If it returns false
// because the run was interrupted, so does this. Throws UnreadyTarget if a node exits or the time
// runs out.
bool await_ready(const RunPlan& plan, const RunParts& parts, const std::function<Time()>& now,
                 const std::function<bool(Duration)>& wait);

// The pause between connectivity probes, which return at once if connections are refused.
inline constexpr Duration between_probes = std::chrono::milliseconds(50);
// Returns the timeout for one probe: the time until `deadline`, but between 200 ms and 1 s.
std::chrono::milliseconds probe_patience(Time deadline, Time now);

}  // namespace faultrig
