#include "targets/raft_kv/invariants.hpp"

#include <algorithm>

namespace faultrig::raft_kv {

Invariants::Invariants(const RaftConfig& config)
    : machine_(config.session_limits()), keyless_reads_(config.keyless_reads) {
  states_.push_back({machine_.data_digest(), machine_.sessions().digest()});
}

[[gnu::flatten, gnu::noinline]] void Invariants::after_step(std::size_t stepped,
                                                            std::span<const Node* const> nodes) {
  if (nodes_.size() != nodes.size()) {
    seen_.resize(nodes.size());
    nodes_.resize(nodes.size());
  }
  std::ranges::transform(nodes, nodes_.begin(),
                         [](const Node* node) { return static_cast<const RaftNode*>(node); });
  stepped_ = stepped;
  committed_something_ = false;
  if (nodes_[stepped] == nullptr) return;
  const RaftNode& node = *nodes_[stepped];
  Seen& seen = seen_[stepped];
  const bool is_start = node.steps() == 1;
  if (is_start || seen.log_version != node.log().version() || seen.commit != node.commit_index() ||
      seen.applied != node.applied_index() || seen.term != node.term() ||
      seen.role != node.role() || seen.promises != node.promises()) {
    look({node, stepped, seen, is_start});
  }
  seen.durable = node.durable_index();
}

[[gnu::noinline]] void Invariants::look(const Step& step) {
  const RaftNode& node = step.node;
  Seen& seen = step.before;
  if (step.is_start && node.has_joined()) forget(step.place);
  const bool is_log_changed = step.is_start || seen.log_version != node.log().version();
  const LogChange change = is_log_changed ? change_between(seen.log, node.log()) : LogChange();
  check_elections(step);
  if (is_log_changed) check_log(step, change);
  if (is_log_changed) check_members(step, change);
  check_commits(step);
  replay_commits();
  check_state(step);

  if (step.is_start) ++seen.lives;
  if (is_log_changed) follow(seen.log, node.log(), change);
  seen.log_version = node.log().version();
  seen.role = node.role();
  seen.term = node.term();
  seen.commit = node.commit_index();
  seen.applied = node.applied_index();
  seen.snapshot = node.snapshot().last_index;
  if (step.is_start || seen.promises != node.promises()) seen.promised = node.promised();
  seen.promises = node.promises();
}

}  // namespace faultrig::raft_kv
