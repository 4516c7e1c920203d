// Who belongs to the cluster, changed by one server at a time (dissertation, sections 4.1 and 4.2).
//
// The members stand in an entry of the log, {"members": [...]}, and hold from the moment at which
// it is in a node's log, committed or not. Two majorities of neighbouring configurations share a
// node, so a leader begins a change only when the last one is committed, and, after the correction
// of 2015
// ("bug in single-server membership changes", raft-dev), when it has committed an entry of its own
// term: else an older leader may still win by a change that the new one has never heard of.
//
// A node that joins is a member at once, and starts empty. It has the name of one that was there
// before, of which a leader must not believe anything; real systems have numbers for that. Nobody
// catches up beforehand (section 4.2.1): the node is started when it is a member, as with etcd.
#include <fmt/format.h>

#include "targets/raft_kv/raft_node.hpp"

namespace faultrig::raft_kv {

void RaftNode::on_member_request(const Message& message, bool joins) {
  const auto refuse = [&](ErrorCode code, std::string_view why) {
    effects_->send(error_reply(message, code, why));
  };
  const NodeName name = message.body.string_or("node", "");
  const NodeNumber place = std::ranges::find(nodes_, name) - nodes_.begin();
  if (message.body.find("msg_id") == nullptr || place == std::ssize(nodes_)) {
    return refuse(ErrorCode::malformed_request, "`node` names no node, or there is no `msg_id`");
  }
  if (role_ != Role::leader) return refuse(ErrorCode::temporarily_unavailable, "not the leader");
  if (const std::string why = why_no_change(); !why.empty()) {
    return refuse(ErrorCode::temporarily_unavailable, why);
  }
  std::vector<NodeNumber> members = configurations_.back().members;
  if (has_member(place) == joins) {
    return effects_->send(reply_to(message, {{"type", "members"}}));
  }
  if (joins) {
    members.insert(std::ranges::upper_bound(members, place), place);
  } else {
    std::erase(members, place);
  }
  if (members.empty()) return refuse(ErrorCode::precondition_failed, "it is the last member");
  Value::List names;
  for (const NodeNumber member : members) names.emplace_back(name_of(member));
  trace_state("raft.change_proposed", {{"term", hard_.term},
                                       {"commit", commit_},
                                       {"commit_term", log_.term_at(commit_).value_or(0)},
                                       {"previous", configurations_.back().index}});
  waiters_.emplace(log_.last_index() + 1,
                   Request{message.src, message.body, no_node, 0, hard_.term});
  append_own(
      std::make_shared<const LogCommand>(Value::map({{"members", Value(std::move(names))}})));
}

std::string RaftNode::why_no_change() const {
  if (configurations_.back().index > commit_ && !bugs_.has(Bug::raft_two_changes_at_once)) {
    return "another change is not committed yet";
  }
  if (!has_committed_in_own_term() && !bugs_.has(Bug::raft_change_in_new_term)) {
    return "nothing of this term is committed yet";
  }
  return "";
}

Value members_reply(const LogCommand& command) {
  return Value::map({{"type", "members"}, {"members", *command.value.find("members")}});
}

RaftNode::Configuration RaftNode::configuration_of(Index index,
                                                   const std::vector<std::string>& names) const {
  Configuration configuration{index, {}};
  for (NodeNumber place = 0; place < std::ssize(nodes_); ++place) {
    if (std::ranges::count(names, name_of(place)) > 0) configuration.members.push_back(place);
  }
  return configuration;
}

void RaftNode::note_appended(Index index) {
  const auto& members = log_.at(index).command->members;
  if (!members) return;
  configurations_.push_back(configuration_of(index, *members));
  effects_->trace("raft.members", {{"index", index}, {"members", field_value(*members)}});
  use_configuration();
}

// An entry that is cut off has never held.
void RaftNode::note_cut(Index first) {
  if (configurations_.back().index < first || bugs_.has(Bug::raft_members_not_rolled_back)) return;
  while (configurations_.size() > 1 && configurations_.back().index >= first) {
    configurations_.pop_back();
  }
  use_configuration();
}

// What the snapshot says, and what the log adds. Where neither says anything, all nodes are.
void RaftNode::read_configurations() {
  const Value* const stored = snapshot_.state.find("members");
  const auto named =
      stored == nullptr ? std::nullopt : field_from<std::vector<std::string>>(*stored);
  configurations_ = {configuration_of(snapshot_.last_index, named.value_or(nodes_))};
  for (Index index = log_.base_index() + 1; index <= log_.last_index(); ++index) {
    const auto& members = log_.at(index).command->members;
    if (members) configurations_.push_back(configuration_of(index, *members));
  }
  use_configuration();
}

void RaftNode::use_configuration() {
  in_use_ = configurations_.size() - 1;
  while (bugs_.has(Bug::raft_members_at_commit) && in_use_ > 0 &&
         configurations_[in_use_].index > commit_) {
    --in_use_;
  }
  is_member_ = has_member(self_);
  for (Peer& peer : peers_) {
    const bool is_new = !peer.is_member && has_member(peer.place);
    peer.is_member = has_member(peer.place);
    if (!is_new || role_ != Role::leader) continue;
    // Every message from now on has a later round, and what answers an earlier one does not count.
    begin_round();
    peer = Peer{.place = peer.place,
                .next = log_.last_index() + 1,
                .heard_at = now_,
                .first_round = round_};
  }
}

Value RaftNode::with_members(Value state, Index index) const {
  if (bugs_.has(Bug::raft_snapshot_without_members)) return state;
  const auto later = std::ranges::upper_bound(configurations_, index, {}, &Configuration::index);
  const auto& members = std::prev(later)->members;
  if (members.size() == nodes_.size()) return state;
  Value::List names;
  for (const NodeNumber member : members) names.emplace_back(name_of(member));
  Value::Map fields = std::move(state).take_map(1);
  fields.emplace_back("members", Value(std::move(names)));
  return Value(std::move(fields));
}

// A leader that is removed leads until that is committed, and does not count itself
// (section 4.2.2).
void RaftNode::leave_if_removed() {
  if (role_ != Role::leader || is_member_ || configurations_.back().index > commit_) return;
  become_follower(hard_.term, no_node);
}

}  // namespace faultrig::raft_kv
