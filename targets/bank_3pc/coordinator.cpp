// A node that brings a transaction to its end: the one that the client has asked, or any other that
// has waited too long.
#include <algorithm>

#include "targets/bank_3pc/three_phase_node.hpp"

namespace faultrig::bank_3pc {
namespace {

constexpr std::chrono::milliseconds patience(600);  // with a read

}  // namespace

// The round that the answer belongs to, if it still waits for such.
ThreePhaseNode::Round* ThreePhaseNode::count(Place from, TxId tx, Attempt attempt,
                                             Round::Phase phase) {
  const auto at = rounds_.find(tx);
  if (at == rounds_.end() || at->second.attempt != attempt || at->second.phase != phase) {
    return nullptr;
  }
  at->second.answered.insert(from);
  return &at->second;
}

void ThreePhaseNode::handle(Place from, const Voted& voted) {
  Round* round = count(from, voted.number, 0, Round::Phase::voting);
  if (round == nullptr || std::ssize(round->answered) < cluster_size()) return;
  if (bugs_.has(Bug::tpc3_skip_precommit)) return decide(voted.number, true);
  go_for(voted.number, *round, true);
}

void ThreePhaseNode::go_for(TxId tx, Round& round, bool commits) {
  round.phase = Round::Phase::leaning;
  round.latest = Lean{tx, round.attempt, commits};
  round.answered.clear();
  post_to_all(*round.latest);
}

void ThreePhaseNode::handle(Place from, const Leaned& leaned) {
  const Round* round = count(from, leaned.tx, leaned.attempt, Round::Phase::leaning);
  if (round != nullptr && is_majority(*round)) decide(leaned.tx, round->latest->commits);
}

void ThreePhaseNode::decide(TxId tx, bool commits) {
  handle(place(), Decided{tx, 0, commits});
  post_to_all(Decided{tx, 0, commits});
}

// --- without the first coordinator ---

void ThreePhaseNode::take_over(TxId tx, Doubt& doubt) {
  // Attempts that it has not heard of are passed by in time, since each try skips more.
  const Elect elect{tx,
                    (doubt.promised / cluster_size() + ++doubt.tries) * cluster_size() + place()};
  rounds_[tx] = {Round::Phase::electing, elect.attempt, now()};
  keep(elect);
  post_to_all(elect);
}

void ThreePhaseNode::handle(Place from, const Elected& elected) {
  Round* round = count(from, elected.by.tx, elected.by.attempt, Round::Phase::electing);
  if (round == nullptr) return;
  if (elected.last && (!round->latest || elected.last->attempt > round->latest->attempt)) {
    round->latest = elected.last;
  }
  if (is_majority(*round)) go_for(elected.by.tx, *round, round->latest && round->latest->commits);
}

void ThreePhaseNode::on_timer(TimerId) {
  set_timer(tick, tick_ms);
  std::erase_if(reads_, [this](const auto& entry) {
    if (now() - entry.second.began < patience) return false;
    decline(entry.second.client, ErrorCode::temporarily_unavailable, "a node is away or in doubt");
    return true;
  });
  std::map<TxId, bool> ended;
  for (const auto& [tx, round] : rounds_) {
    if (now() - round.began < std::chrono::milliseconds(config_.vote_ms)) continue;
    // Only this node could have begun to lean towards commit.
    if (round.phase == Round::Phase::voting) ended[tx] = bugs_.has(Bug::tpc3_timeout_is_yes);
    if (round.phase == Round::Phase::electing && bugs_.has(Bug::tpc3_no_quorum_termination)) {
      ended[tx] = round.latest && round.latest->commits;
    }
  }
  const NodeTime wait = std::chrono::milliseconds(config_.doubt_ms);
  for (auto& [tx, doubt] : doubts_) {
    if (ended.contains(tx) || (doubt.due && now() < *doubt.due)) continue;
    if (doubt.due && bugs_.has(Bug::tpc3_partition_split)) {
      ended[tx] = doubt.last.has_value();
    } else if (doubt.due) {
      take_over(tx, doubt);
    }
    // The first coordinator gives its own round longer.
    const bool is_first = clients_.contains(tx) && doubt.tries == 0;
    doubt.due = now() + (is_first ? 4 * wait : chance_.between(wait, 2 * wait));
  }
  for (const auto& [tx, commits] : ended) decide(tx, commits);
}

}  // namespace faultrig::bank_3pc
