// The trace events that the rules of live runs need (target.toml, rules.lua). A simulation looks at
// the nodes themselves, and has none of these events.
#include <fmt/format.h>

#include "targets/raft_kv/raft_node.hpp"

namespace faultrig::raft_kv {

void RaftNode::trace_state(const char* event, Value::Map fields) {
  if (config_.trace_state != 0) effects_->trace(event, std::move(fields));
}

// To be called at the end of each step, if the state is traced.
void RaftNode::trace_changed_state() {
  if (std::exchange(traced_.applied, applied_) != applied_) {
    const std::string state =
        fmt::format("{:x}/{:x}", machine_.data_digest(), machine_.sessions().digest());
    trace_state("raft.applied", {{"index", applied_}, {"commit", commit_}, {"state", state}});
  }
  const std::pair log_end(log_.last_index(), log_.last_term());
  const std::vector<NodeNumber>& members = configurations_[in_use_].members;
  if (log_end == traced_.log_end && members == traced_.members) return;
  traced_.log_end = log_end;
  traced_.members = members;
  std::string names;
  for (const NodeNumber member : members) names += (names.empty() ? "" : " ") + name_of(member);
  trace_state("raft.log_end",
              {{"last", log_end.first}, {"last_term", log_end.second}, {"members", names}});
}

}  // namespace faultrig::raft_kv
