#include "targets/raft_kv/raft_node.hpp"

#include <fmt/format.h>

#include "harness/node/node.hpp"

namespace faultrig::raft_kv {

RaftNode::RaftNode(RaftConfig config, BugSet bugs)
    : config_(config),
      bugs_(bugs),
      machine_(config.session_limits(!bugs.has(Bug::raft_no_client_dedup))) {}

void RaftNode::step(const Clocks& clocks, const Input& input, Effects& effects) {
  now_ = clocks.monotonic;
  wall_ = clocks.wall;
  effects_ = &effects;
  ++steps_;
  if (const auto* received = std::get_if<MessageReceived>(&input)) {
    on_message(*received);
  } else if (const auto* persisted = std::get_if<Persisted>(&input)) {
    on_persisted(persisted->id);
  } else if (const auto* fired = std::get_if<TimerFired>(&input)) {
    if (fired->timer == election_timer && role_ != Role::leader) start_pre_vote();
    if (fired->timer == heartbeat_timer && role_ == Role::leader) on_heartbeat_timer();
  } else {
    on_start(std::get<Start>(input));
  }
  // Nothing comes back for a write that is not synced: with raft-no-fsync it counts as done at
  // once.
  while (bugs_.has(Bug::raft_no_fsync) && done_write_ + 1 < next_write_)
    on_persisted(next_write_ - 1);
  if (config_.trace_state != 0) trace_changed_state();
  effects_ = nullptr;
}

std::string RaftNode::describe() const {
  constexpr const char* roles[] = {"follower", "pre-candidate", "candidate", "leader"};
  return fmt::format("{} term={} commit={} last={} leader={}", roles[static_cast<int>(role_)],
                     hard_.term, commit_, log_.last_index(), leader_ == no_node ? "?" : leader());
}

void RaftNode::on_start(const Start& start) {
  nodes_ = start.nodes;
  self_ = std::ranges::find(nodes_, start.self) - nodes_.begin();
  leader_heard_at_ = now_;
  random_ = start.random;
  for (NodeNumber place = 0; place < std::ssize(nodes_); ++place) {
    if (place != self_) peers_.push_back({place});
  }
  std::ranges::sort(
      peers_, {}, [&](const Peer& peer) -> auto& { return name_of(peer.place); });
  // Far apart for each start, so that an answer to an earlier life of this node finds nobody. The
  // moment must take part: a node is started again with the same seed.
  Random forward_ids = random_.fork("forward").fork(static_cast<std::uint64_t>(now_.count()));
  next_forward_id_ = static_cast<std::int64_t>(forward_ids.below(std::uint64_t{1} << 52));
  has_joined_ = start.disk.contains(joining_file) && !start.disk.contains(log_file_name);
  recover_from(start.disk);
  trace_state("raft.start", {{"term", hard_.term}, {"vote", hard_.vote}, {"is_new", has_joined_}});
  read_configurations();
  reset_election_timer();
}

void RaftNode::recover_from(const DiskImage& disk) {
  const auto file = disk.find(log_file_name);
  const auto take_state = [this](const Value& state) {
    auto machine = StateMachine::from_value(state, machine_.limits());
    if (machine) machine_ = *std::move(machine);
    return machine.has_value();
  };
  Recovered recovered = recover(file == disk.end() ? std::string_view() : file->second, take_state);
  hard_ = promised_ = recovered.hard_state;
  log_ = std::move(recovered.log);
  written_ = durable_ = log_.last_index();
  snapshot_ = std::move(recovered.snapshot);
  // What a snapshot holds was committed.
  commit_ = applied_ = snapshot_.last_index;
  effects_->trace("raft.recover", {{"term", hard_.term},
                                   {"vote", hard_.vote},
                                   {"snapshot", snapshot_.last_index},
                                   {"last", log_.last_index()}});
  if (!recovered.torn) return;
  effects_->trace(
      "raft.torn_tail",
      {{"at", recovered.torn->at}, {"bytes", recovered.torn->bytes}, {"why", recovered.torn->why}});
  // Records appended behind the torn one could never be read again.
  replace_file();
}

const NodeName& RaftNode::name_of(NodeNumber place) const {
  static const NodeName nobody;
  return place == no_node ? nobody : nodes_[static_cast<std::size_t>(place)];
}

void RaftNode::on_message(const MessageReceived& received) {
  const Message& message = received.message;
  const NodeNumber from = received.from != no_node
                              ? received.from
                              : std::ranges::find(nodes_, message.src) - nodes_.begin();
  if (from == std::ssize(nodes_) || from == self_) {
    const std::string_view type = type_of(message.body);
    const bool joins = type == "add_member";
    if (joins || type == "remove_member") return on_member_request(message, joins);
    return on_client_request(message);
  }
  handle_message<PeerMessage>(message, [&](const auto& content) {
    if constexpr (requires { content.term; }) {
      const Term furthest = hard_.term + longest_leap;
      if (content.term > furthest) return become_follower(furthest, no_node);
    }
    handle(from, content);
  });
}

void RaftNode::send(NodeNumber dest, SharedPeerBody body) {
  effects_->send(self_, dest, std::move(body));
}

}  // namespace faultrig::raft_kv
