// Persist before promise: what is written when, and which messages wait for it.
//
// The leader hands its own entries to the disk and to the followers at the same time (dissertation,
// section 10.2.1) and counts itself in a majority only for entries that its own disk has. A leader
// writes one batch at a time: entries that arrive meanwhile share the next write and its fsync.
#include "targets/raft_kv/raft_node.hpp"

namespace faultrig::raft_kv {

PersistId RaftNode::write(DiskWrite::Kind kind, std::string bytes, Index through,
                          std::optional<HardState> state) {
  const PersistId id = next_write_++;
  pending_writes_.push_back({id, through, std::move(state)});
  const bool sync = !bugs_.has(Bug::raft_no_fsync);
  effects_->persist({id, kind, log_file_name, std::move(bytes), sync});
  return id;
}

HardState RaftNode::stored_state() const {
  return {hard_.term, bugs_.has(Bug::raft_no_persist_vote) ? "" : hard_.vote};
}

void RaftNode::persist_state() {
  std::string bytes;
  append_state(bytes, stored_state());
  state_write_ = write(DiskWrite::Kind::append, std::move(bytes), 0, hard_);
}

[[gnu::flatten, gnu::noinline]] void RaftNode::write_entries() {
  if (written_ >= log_.last_index()) return;
  if (role_ == Role::leader && entries_in_flight_ > done_write_) return;
  effects_->trace_numbers("raft.append", {{"entry_term", log_.last_term()},
                                          {"from", written_ + 1},
                                          {"term", hard_.term},
                                          {"to", log_.last_index()}});
  std::string bytes;
  bytes.reserve(128);  // enough for most
  while (written_ < log_.last_index()) {
    ++written_;
    append_entry(bytes, written_, log_.at(written_));
  }
  entries_in_flight_ = write(DiskWrite::Kind::append, std::move(bytes), written_, std::nullopt);
}

void RaftNode::replace_file() {
  written_ = log_.last_index();
  entries_in_flight_ = state_write_ = write(
      DiskWrite::Kind::replace, encode_file(stored_state(), snapshot_, log_), written_, hard_);
}

// The log has changed from `first` on: what the disk has there, or is about to have, no longer
// counts.
void RaftNode::forget_durability_from(Index first) {
  written_ = std::min(written_, first - 1);
  durable_ = std::min(durable_, first - 1);
  for (PendingWrite& pending : pending_writes_) {
    pending.through = std::min(pending.through, first - 1);
  }
}

// Every promise includes the term, so it waits for that as well: a node that forgot a term could
// help an older leader afterwards.
[[gnu::flatten]] void RaftNode::send_when_durable(NodeNumber dest, SharedPeerBody body,
                                                  Index match) {
  if (done_write_ >= state_write_ && durable_ >= match) return send(dest, std::move(body));
  held_.push_back({dest, std::move(body), state_write_, match});
}

void RaftNode::on_persisted(PersistId id) {
  if (id <= done_write_ || id >= next_write_) return;
  done_write_ = id;
  while (!pending_writes_.empty() && pending_writes_.front().id <= id) {
    const PendingWrite& done = pending_writes_.front();
    durable_ = std::max(durable_, done.through);
    if (done.state) {
      // From now on others may hear of it, and no restart forgets it.
      if (!done.state->vote.empty() && promised_ != *done.state) {
        effects_->trace("raft.voted",
                        {{"term", done.state->term}, {"candidate", done.state->vote}});
      }
      promised_ = *done.state;
      ++promises_;
    }
    pending_writes_.pop_front();
  }
  auto kept = held_.begin();
  for (HeldMessage& held : held_) {
    if (done_write_ < held.state_write || durable_ < held.match) {
      std::swap(*kept++, held);
    } else {
      send(held.dest, std::move(held.body));
    }
  }
  held_.erase(kept, held_.end());
  write_entries();
  advance_candidacy();
  if (role_ == Role::leader) advance_commit();
}

}  // namespace faultrig::raft_kv
