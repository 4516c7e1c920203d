// Elections: pre-vote (dissertation, section 9.6) and votes (paper, sections 5.2 and 5.4.1).
#include "targets/raft_kv/raft_node.hpp"

namespace faultrig::raft_kv {

[[gnu::flatten]] void RaftNode::reset_election_timer() {
  effects_->set_timer(election_timer, random_.between(milliseconds(config_.election_min_ms),
                                                      milliseconds(config_.election_max_ms)));
}

// A node that hears from a leader helps nobody to unseat it (dissertation, section 4.2.3). Where
// leaders rely on that for their leases, it holds whatever else was heard meanwhile.
bool RaftNode::heard_leader_recently() const {
  if (role_ == Role::leader) return true;
  return (uses_lease() || leader_ != no_node) &&
         now_ - leader_heard_at_ < milliseconds(config_.election_min_ms);
}

// Section 5.4.1: the later last term wins, then the longer log.
bool RaftNode::may_lead(Index last_index, Term last_term) const {
  if (bugs_.has(Bug::raft_vote_without_log_check)) return true;
  if (last_term != log_.last_term() && !bugs_.has(Bug::raft_log_check_length_only))
    return last_term > log_.last_term();
  return last_index >= log_.last_index();
}

bool RaftNode::steps_down_for(Term term) {
  if (term <= hard_.term) return false;
  become_follower(term, no_node);
  return true;
}

void RaftNode::become_follower(Term term, NodeNumber leader) {
  const bool was_leader = role_ == Role::leader;
  const bool changed = term > hard_.term || role_ != Role::follower;
  if (term > hard_.term) {
    hard_ = {term, ""};
    // Acknowledgements of the old term may speak of entries that the new leader cuts off.
    held_.clear();
    persist_state();
  } else if (role_ != Role::follower && bugs_.has(Bug::raft_forget_vote_on_stepdown)) {
    hard_.vote.clear();
  }
  role_ = Role::follower;
  votes_.clear();
  follow(leader);
  if (changed) {
    effects_->trace("raft.become_follower", {{"term", hard_.term}, {"leader", name_of(leader_)}});
    trace_state("raft.vote_kept", {{"term", hard_.term}, {"vote", hard_.vote}});
  }
  // Everybody else's election timer is running, and a mere higher term must not set it back: a
  // candidate that cannot win could keep the others from ever running.
  if (was_leader) {
    effects_->cancel_timer(heartbeat_timer);
    round_starts_.clear();
    lease_from_.reset();
    reset_election_timer();
    refuse_reads();
    write_entries();
  }
}

void RaftNode::follow(NodeNumber leader) {
  if (leader_ == leader) return;
  leader_ = leader;
  give_up_forwarded();
}

// Takes note of a message that only leaders send, from this term or a later one. False with two
// leaders of one term: only with a bug.
bool RaftNode::hears_leader(NodeNumber from, Term term) {
  if (term == hard_.term && role_ == Role::leader) return false;
  if (term > hard_.term || role_ != Role::follower) become_follower(term, from);
  follow(from);
  leader_heard_at_ = now_;
  reset_election_timer();
  return true;
}

void RaftNode::start_pre_vote() {
  // Somebody else may still need a node whose leaving is not certain yet (section 4.2.2).
  if (!is_member_ && configurations_.back().index <= commit_) return;
  role_ = Role::pre_candidate;
  follow(no_node);
  votes_.clear();
  reset_election_timer();
  const auto body = shared(PreVote{hard_.term + 1, log_.last_index(), log_.last_term()});
  for (const Peer& peer : peers_) {
    if (peer.is_member) send(peer.place, body);
  }
  advance_candidacy();  // a cluster of one is its own majority
}

// A node that asks from a later term than ours has seen a majority give up the leader that we may
// still hear: what that leader sent long ago can be on its way for seconds. Leases count on us all
// the same.
void RaftNode::handle(NodeNumber from, const PreVote& message) {
  const bool is_of_the_past = message.term > hard_.term + 1 && !uses_lease();
  const bool granted = message.term > hard_.term && (is_of_the_past || !heard_leader_recently()) &&
                       may_lead(message.last_index, message.last_term);
  // Promises nothing, so it need not wait for the disk.
  send(from, shared(PreVoteReply{hard_.term, message.term, granted}));
}

void RaftNode::handle(NodeNumber from, const PreVoteReply& message) {
  if (steps_down_for(message.term) || role_ != Role::pre_candidate || !message.granted ||
      message.asked_term != hard_.term + 1) {
    return;
  }
  votes_.insert(from);
  advance_candidacy();
}

void RaftNode::start_election() {
  hard_ = {hard_.term + 1, name()};
  held_.clear();
  persist_state();
  role_ = Role::candidate;
  votes_.clear();
  effects_->trace("raft.become_candidate", {{"term", hard_.term}});
  reset_election_timer();
  // The vote for oneself is a vote: it must be safe before anybody can count on it.
  const auto body = shared(RequestVote{hard_.term, log_.last_index(), log_.last_term()});
  for (const Peer& peer : peers_) {
    if (peer.is_member) send_when_durable(peer.place, body);
  }
}

void RaftNode::handle(NodeNumber from, const RequestVote& message) {
  // Not even the term is taken: the leader's lease stands on nobody being elected meanwhile.
  if (uses_lease() && heard_leader_recently()) return;
  steps_down_for(message.term);
  const NodeName& candidate = name_of(from);
  const bool free =
      hard_.vote.empty() || hard_.vote == candidate || bugs_.has(Bug::raft_double_vote);
  const bool running = role_ == Role::candidate || role_ == Role::leader;
  const bool granted = message.term == hard_.term && free && !running &&
                       may_lead(message.last_index, message.last_term);
  if (granted && hard_.vote != candidate) {
    hard_.vote = candidate;
    persist_state();
    effects_->trace("raft.vote_granted", {{"term", hard_.term}, {"candidate", candidate}});
    trace_state("raft.logs_compared", {{"candidate", candidate},
                                       {"last", message.last_index},
                                       {"last_term", message.last_term},
                                       {"own_last", log_.last_index()},
                                       {"own_last_term", log_.last_term()}});
  }
  if (granted) {
    role_ = Role::follower;  // a pre-candidate lets the other one run
    reset_election_timer();
  }
  send_when_durable(from, shared(VoteReply{hard_.term, granted}));
}

void RaftNode::handle(NodeNumber from, const VoteReply& message) {
  if (steps_down_for(message.term) || role_ != Role::candidate || message.term < hard_.term ||
      !message.granted) {
    return;
  }
  votes_.insert(from);
  advance_candidacy();
}

void RaftNode::advance_candidacy() {
  if (!is_majority(votes_.size() + std::size_t{is_member_})) return;
  const bool own_vote_is_safe = done_write_ >= state_write_;
  if (role_ == Role::pre_candidate) {
    start_election();
  } else if (role_ == Role::candidate && own_vote_is_safe) {
    become_leader();
  }
}

void RaftNode::become_leader() {
  role_ = Role::leader;
  leader_ = self_;
  effects_->trace("raft.become_leader", {{"term", hard_.term}});
  effects_->cancel_timer(election_timer);
  effects_->set_timer(heartbeat_timer, milliseconds(config_.heartbeat_ms));
  for (Peer& peer : peers_) {
    peer = Peer{.place = peer.place,
                .next = log_.last_index() + 1,
                .heard_at = now_,
                .is_member = peer.is_member};
  }
  // An entry of the own term, so that what earlier terms left can be committed (section 8).
  append_own(no_command());
}

}  // namespace faultrig::raft_kv
