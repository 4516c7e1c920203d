// The trace events that the rules of live runs need (rules.lua). A simulation looks at the nodes
// themselves, and has none of these events.
#include <algorithm>

#include "targets/dynamo/dynamo_node.hpp"

namespace faultrig::dynamo {

// 0 if there is no hint. Timestamps order the versions only under last-write-wins.
Stamp DynamoNode::traced_hint_stamp(const Value& key) const {
  Stamp stamp = 0;
  if (config_.trace_state == 0 || config_.conflict != Conflict::lww) return stamp;
  for (const Slot& slot : kept_.slots_of(key)) {
    if (slot.owner) stamp = std::max(stamp, kept_.at(slot).safe.latest_stamp());
  }
  return stamp;
}

void DynamoNode::trace_version(const Operation& write, const Version& version) {
  if (config_.trace_state == 0) return;
  effects_->trace("dynamo.version", {{"key", write.key.to_string()},
                                     {"seen", write.seen.to_value().to_string()},
                                     {"past", version.past.to_value().to_string()}});
}

void DynamoNode::trace_read(const Operation& read) {
  if (config_.trace_state == 0) return;
  if (read.hint_stamp > 0) {
    effects_->trace("dynamo.read_with_hint", {{"key", read.key.to_string()},
                                              {"held", read.hint_stamp},
                                              {"returned", read.result.latest_stamp()}});
  }
  const std::int64_t stale = std::ranges::count_if(read.answers, [&](const auto& answer) {
    return read.is_owner(answer.first) && !answer.second.covers(read.result, config_.conflict);
  });
  if (stale == 0) return;
  effects_->trace(
      "dynamo.stale_replicas",
      {{"key", read.key.to_string()}, {"stale", stale}, {"repaired", read.repaired.size()}});
}

}  // namespace faultrig::dynamo
