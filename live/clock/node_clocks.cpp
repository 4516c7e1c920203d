#include "live/clock/node_clock.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/errors.hpp"
#include "harness/faults/fault_catalog.hpp"

namespace faultrig::live {

bool has_clock_faults(const RunPlan& plan) {
  return may_need(Capability::clock, fault_words(plan));
}

NodeClock& NodeClocks::of(const NodeName& node) {
  const auto found = clocks_.find(node);
  if (found != clocks_.end()) return found->second;
  throw EnvironmentError(
      "cannot set", fmt::format("the clock of node {}", node), 0,
      "add a clock fault to the plan; nodes get their own clocks only if it has one");
}

int NodeClocks::descriptor(const NodeName& node) const {
  const auto found = clocks_.find(node);
  return found == clocks_.end() ? -1 : found->second.descriptor();
}

void NodeClocks::note_start(const NodeName& node) {
  const auto found = clocks_.find(node);
  if (found != clocks_.end()) followed_before_[node] = found->second.counts().followed;
}

std::chrono::nanoseconds NodeClocks::offset(const NodeName& node) {
  const NodeClock& clock = of(node);
  // Nobody reads it: what it shows is not what the node sees.
  if (clock.counts().followed == followed_before_[node]) return {};
  return clock.offset();
}

void NodeClocks::slow_down_at(std::int64_t host_time) {
  for (auto& [node, clock] : clocks_) clock.slow_down_at(host_time);
}

std::vector<std::string> NodeClocks::remarks() const {
  std::vector<std::string> remarks;
  for (const auto& [node, clock] : clocks_) {
    const FollowCounts counts = clock.counts();
    if (counts.not_followed == 0) continue;
    remarks.push_back(fmt::format("{} exec{} of node {} did not follow its clock: {}",
                                  counts.not_followed, counts.not_followed == 1 ? "" : "s", node,
                                  counts.why_not));
  }
  return remarks;
}

}  // namespace faultrig::live
