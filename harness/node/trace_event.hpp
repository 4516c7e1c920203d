// The events that a node writes to its trace, and the detection of gaps in a trace.
//
// Each line is a JSON object: {"t":ns,"node":"n1","seq":17,"event":"raft.commit",...}. `seq` counts
// up from 1 within one life of the process, which begins with the event host.start
// (targets/host/trace_file). Events are ordered only within a node; the clocks of two nodes are
// never compared. Cost: one lookup for each line.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/node/node.hpp"

namespace faultrig {

// The first event that a process traces after it starts.
inline constexpr const char* life_begins = "host.start";

struct TraceEvent {
  NodeName node;
  std::string event;
  Value fields;  // the whole object
  // The time on the run's clock, which is known only in simulations.
  std::optional<std::chrono::nanoseconds> at = {};
};

// Parses a line. Returns nullopt unless it is a JSON object with an `event`, as when a kill has
// truncated it.
std::optional<TraceEvent> read_trace_line(const NodeName& node, std::string_view line);

// Detects missing lines in the nodes' traces from their sequence numbers.
class TraceContinuity {
 public:
  // How an event relates to the previous one from its node.
  enum class Place {
    next,      // it directly follows that event
    new_life,  // the process has restarted, and no earlier line is missing
    gap,       // lines are missing, possibly including a restart
  };
  // Records the next event of a node, and returns whether it follows a gap or a restart.
  Place take(const TraceEvent& event);
  // Returns true if the node has a trace without gaps, so that an absent event did not happen.
  bool is_whole(const NodeName& node) const;
  // Returns the nodes whose traces have missing lines.
  std::vector<NodeName> with_gaps() const;
  std::uint64_t lines() const { return lines_; }

 private:
  struct Known {
    std::int64_t seq = 0;
    bool has_gap = false;
  };
  std::map<NodeName, Known> nodes_;
  std::uint64_t lines_ = 0;
};

}  // namespace faultrig
