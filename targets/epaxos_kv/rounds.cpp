// A node that leads an instance: its own, or one whose leader is silent.
#include <fmt/format.h>

#include <algorithm>

#include "targets/epaxos_kv/epaxos_node.hpp"

namespace faultrig::epaxos_kv {
namespace {

constexpr std::int64_t most_watched = 16;  // instances of one leader and key at a time
constexpr std::int64_t longest_wait_ms = 600;

}  // namespace

EpaxosNode::Round* EpaxosNode::round_in(const InstanceId& id, Ballot ballot, Round::Phase phase) {
  const auto at = rounds_.find(id);
  if (at == rounds_.end() || at->second.ballot != ballot || at->second.phase != phase) {
    return nullptr;
  }
  // A node that has promised a higher ballot has told its owner that this round decides nothing.
  return instance_at(id).promised > ballot ? nullptr : &at->second;
}

void EpaxosNode::handle(Place from, const PreAccepted& answer) {
  Round* round = round_in(answer.id, answer.ballot, Round::Phase::pre_accepting);
  if (round == nullptr) return;
  round->answers[from];
  round->is_unanimous = round->is_unanimous && answer.attributes.after == round->attributes.after;
  widen(round->attributes.after, answer.attributes.after);
  if (round->answers.size() < majority()) return;
  if (round->ballot > 0 || !round->is_unanimous) return take_slow_path(answer.id, *round);
  const std::size_t fast_quorum =
      bugs_.has(Bug::epaxos_fast_quorum_too_small) ? majority() : nodes() - 1;
  if (round->answers.size() >= fast_quorum) decide(answer.id, *round);
}

void EpaxosNode::take_slow_path(const InstanceId& id, Round& round) {
  if (bugs_.has(Bug::epaxos_no_slow_path) && round.ballot == 0) return decide(id, round);
  round.phase = Round::Phase::accepting;
  round.answers.clear();
  post_to_all(Accept{id, round.ballot, round.attributes});
}

void EpaxosNode::handle(Place from, const Accepted& answer) {
  Round* round = round_in(answer.id, answer.ballot, Round::Phase::accepting);
  if (round == nullptr) return;
  round->answers[from];
  if (round->answers.size() >= majority()) decide(answer.id, *round);
}

// The round ends with it.
void EpaxosNode::decide(const InstanceId& id, const Round& round) {
  const Commit commit{id, round.ballot, round.attributes};
  const bool is_fast = round.phase == Round::Phase::pre_accepting;
  keep(commit);
  const Value after = commit.attributes.command.is_nil() ? Value("does nothing")
                                                         : field_value(commit.attributes.after);
  announce("epaxos.commit", {{"after", after},
                             {"instance", fmt::format("n{}.{}", id.leader + 1, id.number)},
                             {"key", commit.id.key},
                             {"path", is_fast ? "fast" : "slow"}});
  post_to_all(commit);
}

// --- recovery ---

void EpaxosNode::on_timer(TimerId) {
  set_timer(tick, config_.tick_ms);
  std::vector<InstanceId> late;  // a majority agrees, and the fast quorum is not full
  for (const auto& [id, round] : rounds_) {
    if (round.phase == Round::Phase::pre_accepting && round.answers.size() >= majority()) {
      late.push_back(id);
    }
  }
  for (const InstanceId& id : late) {
    if (Round* round = round_in(id, 0, Round::Phase::pre_accepting)) take_slow_path(id, *round);
  }
  for (const Value& name : std::exchange(busy_, {})) watch_over(name, key_named(name));
}

void EpaxosNode::watch_over(const Value& name, Key& key) {
  if (key.known != key.executed) busy_.insert(name);
  bool is_stuck = false;
  for (Place leader = 0; leader < cluster_size(); ++leader) {
    const auto row = static_cast<std::size_t>(leader);
    const std::int64_t last = std::min(key.known[row], key.executed[row] + most_watched);
    for (std::int64_t number = key.executed[row] + 1; number <= last; ++number) {
      Instance& instance = key.instances[{number, leader}];
      if (instance.committed) continue;
      is_stuck = is_stuck || instance.due;
      if (instance.due && now() < *instance.due) continue;
      const bool is_due = instance.due.has_value();
      // Nodes that take over too early undo each other's rounds, so each attempt waits longer.
      const std::int64_t longest = std::max(4 * config_.recover_ms, longest_wait_ms);
      const NodeTime wait = std::chrono::milliseconds(
          std::min(config_.recover_ms << std::min<std::int64_t>(instance.attempts++, 10), longest));
      instance.due = now() + chance_.between(wait, 3 * wait);
      if (!is_due) continue;
      // Ballots that it has not heard of are passed by in time, since each attempt skips more.
      const InstanceId id{name, leader, number};
      const Ballot ballot =
          (instance.promised / cluster_size() + instance.attempts) * cluster_size() + place();
      rounds_[id] = {Round::Phase::preparing, ballot, {}};
      keep(Prepared{id, ballot, instance.votes});
      post_to_all(Prepare{id, ballot});
    }
  }
  if (is_stuck) post(chance_.between(0, cluster_size() - 1), Missing{name, key.executed});
}

void EpaxosNode::handle(Place from, const Prepared& answer) {
  Round* round = round_in(answer.id, answer.ballot, Round::Phase::preparing);
  if (round == nullptr) return;
  round->answers[from] = answer.votes;
  if (round->answers.size() >= majority()) go_on_from_votes(answer.id, *round);
}

// A majority has said what it did. Whatever may be committed somewhere must be committed again.
void EpaxosNode::go_on_from_votes(const InstanceId& id, Round& round) {
  const Votes *accepted = nullptr, *agreed = nullptr, *seen = nullptr;
  std::size_t agreeing = 0;
  for (const auto& [voter, votes] : round.answers) {
    if (votes.accepted && (accepted == nullptr || votes.accepted_in > accepted->accepted_in)) {
      accepted = &votes;
    }
    if (votes.seen) seen = &votes;
    if (!votes.seen || !votes.has_agreed) continue;
    agreed = &votes;
    ++agreeing;
  }
  // A fast quorum lacks one node at most. With the leader these are a majority, as a command needs.
  const bool may_be_fast = agreed != nullptr && agreeing + 1 >= majority() &&
                           !bugs_.has(Bug::epaxos_recovery_ignores_fast_path);
  if (accepted != nullptr && !bugs_.has(Bug::epaxos_recovery_ignores_accepted)) {
    round.attributes = *accepted->accepted;
  } else if (may_be_fast) {
    round.attributes = *agreed->seen;
  } else if (seen != nullptr) {
    round.attributes = *seen->seen;
    round.phase = Round::Phase::pre_accepting;
    round.answers.clear();
    return post_to_all(PreAccept{id, round.ballot, round.attributes});
  } else {
    round.attributes = {Value(), Frontier(nodes())};
  }
  take_slow_path(id, round);
}

}  // namespace faultrig::epaxos_kv
