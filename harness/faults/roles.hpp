// Tracks the current leader from trace events: it is the node whose last leader event has the
// highest term. The run feeds it events, and the nemesis reads it. It does no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "harness/cluster.hpp"

namespace faultrig {

class Roles {
 public:
  explicit Roles(std::string leader_event) : leader_event_(std::move(leader_event)) {}
  // Makes the event's node the leader if this is a leader event whose term is at least the highest
  // so far.
  void observe(const TraceEvent& event);
  // Returns the node that last announced leadership in the highest term, or nothing if none has.
  const std::optional<NodeName>& leader() const { return leader_; }

 private:
  std::string leader_event_;
  std::optional<NodeName> leader_;
  std::int64_t term_ = -1;
};

}  // namespace faultrig
