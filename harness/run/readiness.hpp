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

// How a node ended, or its state. Empty when it runs.
std::string why_down(Cluster& cluster, const NodeName& node);
// Adds a warning for each node that does not run though every fault was undone. True when some
// node runs.
bool warn_of_missing_nodes(Cluster& cluster, std::vector<std::string>& warnings);

// Whether a node still runs the setup command of its manifest, by its log. That has a time limit of
// its own (live/runner), after which the node ends.
inline constexpr const char* begins_setup = "faultrig: setting up";
inline constexpr const char* ends_setup = "faultrig: set up";
bool is_setting_up(const Cluster& cluster, const RunFolder* folder);

// A target that does not get ready, with what the node wrote last that kept it from that.
struct UnreadyTarget : EnvironmentError {
  UnreadyTarget(NodeName who, EndCause how, std::string why, const std::string& hint,
                std::optional<LastLines> written)
      : EnvironmentError("the cluster did not become ready:", std::move(why), 0, hint),
        node(std::move(who)),
        cause(how),
        last_lines(std::move(written)) {}
  NodeName node;
  EndCause cause;  // where the node has ended
  std::optional<LastLines> last_lines;
};

// Throws UnreadyTarget when a node has ended, before anybody struck it. `folder` holds the logs and
// may be null.
void refuse_ended_nodes(Cluster& cluster, const RunFolder* folder);

// Throws UnreadyTarget: everybody could be reached, but one node was not ready.
[[noreturn]] void refuse_silent_node(const AwaitedNode& awaited, std::chrono::milliseconds timeout,
                                     const RunFolder* folder);

// Throws UnreadyTarget: somebody could not be reached for as long as `timeout`.
[[noreturn]] void refuse_unready(Cluster& cluster, const Connectivity& measured,
                                 std::chrono::milliseconds timeout, const RunFolder* folder);

// Waits until everybody can be reached and is ready; false when the run is to stop, as `wait` is
// then. Throws UnreadyTarget.
bool await_ready(const RunPlan& plan, const RunParts& parts, const std::function<Time()>& now,
                 const std::function<bool(Duration)>& wait);

// Between two probes, since one may find out at once who refuses; and how long one may take.
inline constexpr Duration between_probes = std::chrono::milliseconds(50);
std::chrono::milliseconds probe_patience(Time deadline, Time now);

}  // namespace faultrig
