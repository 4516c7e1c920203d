// Replication: append_entries both ways, fast back-up, commit (paper, sections 5.3 and 5.4.2), and
// check-quorum (dissertation, section 6.2).
//
// A leader has at most one message with entries under way to each follower; entries that arrive
// meanwhile go together in the next one. Heartbeats are empty appends, go out regardless and never
// wait. A follower that falls silent gets heartbeats only, until it answers one.
#include "targets/raft_kv/raft_node.hpp"

namespace faultrig::raft_kv {
namespace {

// Entries are counted as on the disk, where a byte may stand for six of JSON (a control character,
// `false` in a list). So a message with several stays below the 64 MiB that a peer's line may have
// (targets/host/listener.hpp), whatever --append-bytes says.
constexpr std::int64_t most_append_bytes = std::int64_t{10} * 1024 * 1024;

}  // namespace

void RaftNode::on_heartbeat_timer() {
  const NodeTime heard_at = reached_by_majority(now_, &Peer::heard_at);
  if (now_ - heard_at > milliseconds(config_.check_quorum_ms)) {
    return become_follower(hard_.term, no_node);
  }
  effects_->set_timer(heartbeat_timer, milliseconds(config_.heartbeat_ms));
  if (uses_lease()) begin_round();
  send_empty_appends();
  leave_if_removed();  // when it has told the others that this is committed
}

void RaftNode::append_own(SharedCommand command) {
  log_.append({hard_.term, std::move(command)});
  note_appended(log_.last_index());
  write_entries();
  apply_committed();
  for (Peer& peer : peers_) replicate_to(peer);
}

void RaftNode::replicate_to(Peer& peer) {
  if (!peer.is_member || peer.outstanding > 0 || peer.next > log_.last_index()) return;
  peer.sent_at = now_;
  if (peer.next <= log_.base_index()) {
    peer.outstanding = snapshot_.last_index;
    send(peer.place, shared(InstallSnapshot{hard_.term, snapshot_.last_index, snapshot_.last_term,
                                            round_, snapshot_.state}));
    return;
  }
  const SharedPeerBody& body = append_body(peer.next - 1, true);
  peer.outstanding = peer.next - 1 + std::ssize(std::get<AppendEntries>(body->message()).entries);
  send(peer.place, body);
}

// Followers that keep up all need the same append.
[[gnu::flatten, gnu::noinline]] const SharedPeerBody& RaftNode::append_body(Index prev,
                                                                            bool with_entries) {
  const std::tuple wanted(log_.version(), hard_.term, prev, commit_, round_, with_entries);
  if (last_append_body_ != nullptr && last_append_ == wanted) return last_append_body_;
  std::vector<Entry> entries;
  if (with_entries) {
    entries = log_.slice(prev + 1, config_.append_entries,
                         std::min(config_.append_bytes, most_append_bytes));
  }
  last_append_ = wanted;
  last_append_body_ = shared(AppendEntries{hard_.term, prev, log_.term_at(prev).value_or(0),
                                           commit_, round_, std::move(entries)});
  return last_append_body_;
}

[[gnu::flatten, gnu::noinline]] void RaftNode::send_empty_appends() {
  for (const Peer& peer : peers_) {
    if (!peer.is_member) continue;
    send(peer.place, append_body(std::max(peer.next - 1, log_.base_index()), false));
  }
}

void RaftNode::handle(NodeNumber from, const AppendEntries& message) {
  if (message.term < hard_.term) return reject(from, message);
  if (!hears_leader(from, message.term)) return;

  // What our snapshot covers is committed, so it agrees with every leader of this term or later.
  const Index count = std::ssize(message.entries);
  const Index skip = std::clamp<Index>(log_.base_index() - message.prev_index, 0, count);
  const Index prev_index = message.prev_index + skip;
  if (prev_index >= log_.base_index()) {
    const Term prev_term =
        skip == 0 ? message.prev_term : message.entries[static_cast<std::size_t>(skip - 1)].term;
    if (log_.term_at(prev_index) != prev_term && !bugs_.has(Bug::raft_skip_prev_check)) {
      return reject(from, message);
    }
    take_entries(message, prev_index, static_cast<std::size_t>(skip));
  }
  const Index match = message.prev_index + count;
  send_when_durable(
      from, shared(AppendReply{hard_.term, true, message.prev_index, match, 0, message.round}),
      std::min(match, log_.last_index()));
  // Only up to `match`: what lies beyond it may be a tail that the leader does not have.
  const bool as_far_as_the_log = bugs_.has(Bug::raft_commit_min_of_last_log);
  commit_to(as_far_as_the_log ? message.commit : std::min(message.commit, match));
}

// Figure 2, AppendEntries rules 3 and 4: cuts only where an entry really differs, since a message
// may be an old one that says less than the log already has.
void RaftNode::take_entries(const AppendEntries& message, Index prev_index, std::size_t skip) {
  Index index = prev_index;
  for (std::size_t i = skip; i < message.entries.size(); ++i) {
    const Entry& entry = message.entries[i];
    ++index;
    const bool is_there = log_.term_at(index) == entry.term;
    if (is_there && !bugs_.has(Bug::raft_truncate_on_any_append)) continue;
    if (index <= log_.last_index()) {
      effects_->trace("raft.truncate", {{"from", index}, {"to", log_.last_index()}});
      trace_state("raft.entry_replaced", {{"index", index},
                                          {"old_term", log_.term_at(index).value_or(0)},
                                          {"new_term", entry.term}});
      answer_lost(index, log_.last_index());
      log_.truncate_from(index);
      note_cut(index);
      forget_durability_from(index);
      if (bugs_.has(Bug::raft_apply_before_commit)) applied_ = std::min(applied_, index - 1);
    }
    log_.append(entry);
    note_appended(log_.last_index());
  }
  write_entries();
  apply_committed();
}

// Tells where the leader had better go on (end of section 5.3).
void RaftNode::reject(NodeNumber from, const AppendEntries& message) {
  AppendReply reply{hard_.term, false, message.prev_index, log_.last_index() + 1, 0, message.round};
  if (const Entry* found = log_.find(message.prev_index)) {
    reply.conflict_term = found->term;
    reply.index = log_.first_of_run(message.prev_index);
  }
  send_when_durable(from, shared(reply));
}

void RaftNode::handle(NodeNumber from, const AppendReply& message) {
  if (steps_down_for(message.term) || role_ != Role::leader || message.term < hard_.term) return;
  Peer& peer = *std::ranges::find(peers_, from, &Peer::place);
  if (message.round < peer.first_round) return;
  const bool was_silent = now_ - peer.sent_at > 3 * milliseconds(config_.heartbeat_ms);
  peer.heard_at = now_;
  peer.acked_round = std::max(peer.acked_round, std::min(message.round, round_));
  if (was_silent) peer.outstanding = 0;  // lost: send it again
  if (!message.accepted) {
    back_up(peer, message);
  } else if (message.index <= log_.last_index()) {
    peer.match = std::max(peer.match, message.index);
    peer.next = std::max(peer.next, peer.match + 1);
    if (peer.match >= peer.outstanding) peer.outstanding = 0;
    advance_commit();
  }
  renew_lease();
  finish_confirmed_reads();
  replicate_to(peer);
}

void RaftNode::back_up(Peer& peer, const AppendReply& message) {
  // Only the answer to where we stand now; an older one has been dealt with.
  if (message.prev_index != peer.next - 1 || message.prev_index <= peer.match) return;
  Index next = message.index;
  if (message.conflict_term > 0) {
    if (const auto last = log_.last_with_term(message.conflict_term)) next = *last + 1;
  }
  // At least one back each time, and never behind what is known to agree.
  peer.next = std::max(peer.match + 1, std::min(next, message.prev_index));
  peer.outstanding = 0;
}

void RaftNode::advance_commit() {
  if (!is_reached(commit_ + 1, durable_, &Peer::match)) return;
  const Index replicated = reached_by_majority(durable_, &Peer::match);
  // Section 5.4.2, Figure 8: only an entry of the own term counts; it carries the earlier ones.
  const bool is_own_term = log_.term_at(replicated) == hard_.term;
  if (is_own_term || bugs_.has(Bug::raft_commit_old_term_entry)) commit_to(replicated);
  if (read_round_.reads.empty()) start_read_round();
}

void RaftNode::commit_to(Index index) {
  index = std::min(index, log_.last_index());
  if (index <= commit_) return;
  const Term entry_term = log_.term_at(index).value_or(0);
  if (role_ == Role::leader && config_.trace_state != 0 && !has_committed_in_own_term()) {
    trace_state("raft.first_commit", {{"term", hard_.term}, {"entry_term", entry_term}});
  }
  commit_ = index;
  effects_->trace_numbers("raft.commit", {{"entry_term", entry_term}, {"index", index}});
  if (bugs_.has(Bug::raft_members_at_commit)) use_configuration();
  const Index applied_before = applied_;
  apply_committed();
  take_snapshot_if_due(applied_before);
}

[[gnu::flatten, gnu::noinline]] void RaftNode::apply_committed() {
  const Index through = bugs_.has(Bug::raft_apply_before_commit) ? log_.last_index() : commit_;
  while (applied_ < through) {
    const Entry& entry = log_.at(++applied_);
    Value reply = machine_.apply(*entry.command);
    if (entry.command->members) reply = members_reply(*entry.command);
    answer_applied(applied_, entry.term, reply);
  }
}

}  // namespace faultrig::raft_kv
