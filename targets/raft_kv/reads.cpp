// Reads without log entries, by asking a majority or by lease.
//
// ReadIndex (dissertation, section 6.4). Reads that arrive while a round is in progress wait for
// the next one: a round proves leadership only at moments after its messages were sent. Three
// conditions, in this order: the leader has committed an entry of its own term (before that it may
// not know the newest commit), a majority has answered the round, and the state has applied what
// was committed when the round began.
//
// Leases (section 6.4.1): a leader that a majority has lately answered reads without asking again.
// The promise: who hears from a leader elects nobody else for election_min. It neither gives a
// (pre-)vote nor takes a higher term from a request for one (section 4.2.3), whatever else it
// hears. A node that starts again has forgotten when it last heard, so it keeps the promise from
// its start on. Every later leader needs a vote of the majority that answered, so there is none
// before the first of those promises ends. The lease runs from the moment the answered round was
// sent (the followers heard it later), for a length shorter than the promise: the clocks of two
// nodes need not run equally fast. Only the monotonic clock measures lengths; the wall clock can be
// set back.
#include "targets/raft_kv/raft_node.hpp"

namespace faultrig::raft_kv {

[[gnu::noinline]] void RaftNode::request_read(Request request) {
  const bool asks_nobody = bugs_.has(Bug::raft_stale_read_from_old_leader) || holds_lease();
  if (asks_nobody && has_committed_in_own_term()) {
    return answer(request, machine_.read(request.body));
  }
  waiting_reads_.push_back(std::move(request));
  if (read_round_.reads.empty()) start_read_round();
}

void RaftNode::start_read_round() {
  if (waiting_reads_.empty()) return;
  if (!has_committed_in_own_term() && !bugs_.has(Bug::raft_readindex_before_noop)) return;
  if (std::exchange(traced_.read_term, hard_.term) != hard_.term) {
    trace_state("raft.first_read",
                {{"term", hard_.term}, {"commit_term", log_.term_at(commit_).value_or(0)}});
  }
  begin_round();
  read_round_ = {round_, commit_, std::exchange(waiting_reads_, {})};
  // Lost messages of the round are made good by the next heartbeat, which carries its number too.
  send_empty_appends();
  finish_confirmed_reads();  // a cluster of one is its own majority
}

void RaftNode::finish_confirmed_reads() {
  if (read_round_.reads.empty() || applied_ < read_round_.read_index) return;
  if (!is_reached(read_round_.round, round_, &Peer::acked_round)) return;
  const ReadRound done = std::exchange(read_round_, {});
  for (const Request& read : done.reads) answer(read, machine_.read(read.body));
  start_read_round();
}

// A read that was not answered has no effect, so a definite error is true.
void RaftNode::refuse_reads() {
  for (std::vector<Request>* const reads : {&waiting_reads_, &read_round_.reads}) {
    for (const Request& read : *reads) refuse(read, "no longer the leader");
    reads->clear();
  }
}

bool RaftNode::uses_lease() const {
  return config_.reads == ReadMode::lease || bugs_.has(Bug::raft_lease_read_clock);
}

NodeTime RaftNode::lease_clock() const {
  return bugs_.has(Bug::raft_lease_read_clock) ? wall_ : now_;
}

// Every message that a leader sends from now on carries the new number.
void RaftNode::begin_round() {
  ++round_;
  if (uses_lease()) round_starts_.emplace(round_, lease_clock());
}

void RaftNode::renew_lease() {
  if (round_starts_.empty()) return;
  const auto open = round_starts_.upper_bound(reached_by_majority(round_, &Peer::acked_round));
  if (open != round_starts_.begin()) lease_from_ = std::prev(open)->second;
  round_starts_.erase(round_starts_.begin(), open);
}

bool RaftNode::holds_lease() const {
  constexpr std::int64_t drift_percent = 10;  // by which two clocks may differ
  const NodeTime length = milliseconds(config_.election_min_ms) * (100 - drift_percent) / 100;
  return lease_from_ && lease_clock() - *lease_from_ < length;
}

}  // namespace faultrig::raft_kv
