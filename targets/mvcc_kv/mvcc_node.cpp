// Every node keeps a replica of the log and runs its clients' transactions. An error is definite
// (11, 30) until the writes are sent. After that only the primary's reply decides, and without one
// the outcome is unknown (0).
//
// The primary begins and decides each transaction once, even if messages are duplicated. It ignores
// a commit request from before its last restart, since that transaction may have committed.
#include "targets/mvcc_kv/mvcc_node.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace faultrig::mvcc_kv {

std::string MvccNode::describe() const {
  return fmt::format("{} commits={} transactions={}", place() == first ? "store" : "copy",
                     log_.last_complete(), transactions_.size());
}

Timestamp MvccNode::last_visible() const {
  if (place() == first) return safe_ == 0 ? 0 : log_.writes()[safe_ - 1].at;
  return bugs_.has(Bug::mvcc_read_skew) ? log_.last() : log_.last_complete();
}

void MvccNode::on_start(const Start& start) {
  // The moment must take part: a node is started again with the same seed.
  Random lives = start.random.fork("lives").fork(static_cast<std::uint64_t>(now().count()));
  incarnation_ = static_cast<std::int64_t>(lives.below(std::uint64_t{1} << 52));
  if (place() == first) recover_log(start.disk);
  set_timer(tick_timer, config_.tick_ms);
}

void MvccNode::on_timer(TimerId) {
  expire_transactions();
  expire_locks();
  // A feed may be lost, and a copy that has just started knows nothing.
  const bool is_behind = std::ranges::any_of(
      transactions_, [&](const auto& each) { return each.second.begun && !each.second.is_sent; });
  if (is_behind) fetch_log();
  set_timer(tick_timer, config_.tick_ms);
}

// What a node tells itself does not go over the network. The rest goes as JSON in a simulation as
// well, since the digests of stored runs are made of it.
void MvccNode::tell(Place to, PeerMessage message) {
  if (to != place()) {
    effects_->send({name(), nodes_[static_cast<std::size_t>(to)], body_of(message)});
  } else {
    std::visit([&](const auto& content) { handle(to, content); }, message);
  }
}

void MvccNode::handle(Place, const LogBatch& message) {
  if (place() == first) return;
  const std::size_t end = message.log_index + message.writes.size();
  const bool is_news = end > log_.size();
  for (std::size_t place = log_.size(); message.log_index <= place && place < end; ++place) {
    log_.add(message.writes[place - message.log_index]);
  }
  if (is_news && log_.last_complete() < message.at) fetch_log();
  for (auto at = transactions_.begin(); at != transactions_.end();) read_snapshot(at++);
}

void MvccNode::on_request(const Message& request) {
  if (request.type() != "txn") {
    return refuse(request, ErrorCode::not_supported, "only `txn` is served");
  }
  const auto body = field_from<TransactionBody>(request.body);
  if (!body) {
    return refuse(request, ErrorCode::malformed_request,
                  "`txn` is a list of [\"r\", key, null], [\"w\", key, value] and [\"append\", "
                  "key, element]");
  }
  Begin begin{.tx = fmt::format("{}.{:x}.{}", name(), incarnation_, ++transactions_taken_)};
  for (const Access& access : body->txn) {
    if (!access.is_read()) begin.keys.push_back(access.key);
  }
  transactions_[begin.tx] = {.request = request, .accesses = body->txn, .since = now()};
  if (bugs_.has(Bug::mvcc_stale_snapshot) && begin.keys.empty()) {
    return handle(first, Begun{.tx = begin.tx, .at = last_visible()});
  }
  tell(first, std::move(begin));
}

void MvccNode::handle(Place, const Begun& message) {
  const auto at = transactions_.find(message.tx);
  if (at == transactions_.end() || at->second.begun) return;
  at->second.begun = message;
  read_snapshot(at);
}

void MvccNode::read_snapshot(Transactions::iterator at) {
  auto& [tx, transaction] = *at;
  const auto& begun = transaction.begun;
  if (!begun || transaction.is_sent || last_visible() < begun->at) return;
  Commit message{.tx = tx, .incarnation = begun->incarnation};
  std::map<Value, Value> seen;  // with what it has written itself
  for (Access& access : transaction.accesses) {
    const auto [held, is_first_access] = seen.try_emplace(access.key);
    if (is_first_access) held->second = read(access.key, *at);
    if (access.is_read()) {
      access.value = held->second;
    } else {
      message.writes.push_back(access.write());
      held->second = value_after_write(held->second, message.writes.back());
    }
  }
  if (message.writes.empty()) return on_decision(tx, begun->incarnation, true);
  message.writes.back().is_last = true;
  for (const Write& write : message.writes) seen.erase(write.key);  // it holds their locks
  for (const auto& [key, held] : seen) message.keys.push_back(key);
  transaction.is_sent = true;
  tell(first, std::move(message));
}

Value MvccNode::read(const Value& key, const Transactions::value_type& reader) const {
  const Timestamp snapshot = reader.second.begun->at;
  Value held = log_.read(key, snapshot);
  if (!bugs_.has(Bug::mvcc_g1c)) return held;
  for (const auto& [tx, other] : transactions_) {
    if (!other.begun || tx == reader.first) continue;
    Value released = log_.read(key, other.begun->at);  // it holds the lock since then
    for (const Access& access : other.accesses) {
      if (access.is_read() || access.key != key) continue;
      released = value_after_write(released, access.write());
      const Timestamp at = log_.writer_of(key, access.value);
      if (at == 0 || at > snapshot) held = released;
    }
  }
  return held;
}

void MvccNode::on_decision(const std::string& tx, std::int64_t life, bool commits) {
  const auto at = transactions_.find(tx);
  if (at == transactions_.end()) return;
  const auto& [request, accesses, since, begun, is_sent] = at->second;
  // A begin that came twice may have gone to two lives of the first node. Only the one that has the
  // writes decides.
  if (begun ? begun->incarnation != life : commits) return;
  if (commits) {
    answer(request, {{"type", "txn_ok"}, {"txn", field_value(accesses)}, {"snapshot", begun->at}});
  } else {
    refuse(request, ErrorCode::txn_conflict, "another transaction was in the way");
  }
  transactions_.erase(at);
}

void MvccNode::expire_transactions() {
  std::erase_if(transactions_, [&](const auto& each) {
    const auto& [request, accesses, since, begun, is_sent] = each.second;
    if (now() - since < std::chrono::milliseconds(config_.request_ms)) return false;
    refuse(request, is_sent ? ErrorCode::timeout : ErrorCode::temporarily_unavailable,
           is_sent ? "the first node has not said whether it is committed"
                   : "the first node gives no snapshot");
    return true;
  });
}

// --- the primary: locks, snapshots, commits and log shipping ---

void MvccNode::recover_log(const DiskImage& disk) {
  const auto file = disk.find(log_file);
  Recovered found = mvcc_kv::recover(file == disk.end() ? std::string_view() : file->second);
  log_ = std::move(found.log);
  if (bugs_.has(Bug::mvcc_half_commit) && !found.partial_commit.empty()) {
    found.partial_commit.back().is_last = true;
    for (const Write& write : found.partial_commit) log_.add(write);
  }
  written_ = safe_ = log_.size();
  trace("mvcc.recover", {{"at", log_.last_complete()}, {"dropped", found.partial_commit.size()}});
  if (!found.torn && found.partial_commit.empty()) return;
  // Records appended behind the torn end could never be read again. So the file is written anew,
  // in place of a first write that would only append, and what is committed meanwhile waits for it.
  Effects appending;
  add({}, std::vector<Waiter>());
  ClusterNode::log_.write_out(appending);
  const PersistId id = std::get<DiskWrite>(appending.all().front()).id;
  std::string bytes;
  for (const Write& write : log_.writes()) append_record_of(bytes, write);
  effects_->persist({id, DiskWrite::Kind::replace, log_file, std::move(bytes), true});
}

// Locks are kept until the commit is safe, so whoever gets one has all earlier writes of that key
// in its snapshot.
void MvccNode::handle(Place from, const Begin& message) {
  if (place() != first) return;
  if (!message.keys.empty()) {
    const auto [at, is_new] = begun_.try_emplace(message.tx, LockHolder{now(), last_visible()});
    if (!is_new) return;
    const bool is_in_the_way =
        std::ranges::any_of(message.keys, [&](const Value& key) { return locks_.contains(key); });
    if (is_in_the_way && !bugs_.has(Bug::mvcc_lost_update)) {
      at->second.is_decided = true;
      return refuse_commit(from, message.tx);
    }
    for (const Value& key : message.keys) locks_[key] = message.tx;
  }
  tell(from, Begun{.tx = message.tx, .incarnation = incarnation_, .at = last_visible()});
}

void MvccNode::handle(Place from, const Commit& message) {
  const auto at = begun_.find(message.tx);
  if (message.incarnation != incarnation_ || message.writes.empty() || at == begun_.end()) return;
  LockHolder& holder = at->second;
  if (std::exchange(holder.is_decided, true)) return;
  const bool is_expired = holder.is_expired && !bugs_.has(Bug::mvcc_expired_lock);
  const bool has_changed = std::ranges::any_of(message.keys, [&](const Value& key) {
    return log_.last_write_before(key, log_.last() + 1) > holder.snapshot;
  });
  const bool is_refused =
      is_expired || (has_changed && config_.is_serializable && !bugs_.has(Bug::mvcc_write_skew));
  if (!is_refused) waiters_.push_back({message.tx, from});
  if (!is_refused || bugs_.has(Bug::mvcc_aborted_read)) {
    const Timestamp next = log_.last() + 1;
    for (Write write : message.writes) {
      write.at = next;
      log_.add(std::move(write));
    }
    write_out();
  }
  if (is_refused || bugs_.has(Bug::mvcc_early_unlock)) unlock(message.tx);
  if (is_refused) refuse_commit(from, message.tx);
}

void MvccNode::refuse_commit(Place node, const std::string& tx) {
  trace("mvcc.decide", {{"tx", tx}, {"commits", false}});
  tell(node, Refused{.tx = tx, .incarnation = incarnation_});
}

void MvccNode::unlock(const std::string& tx) {
  std::erase_if(locks_, [&](const auto& lock) { return lock.second == tx; });
}

void MvccNode::expire_locks() {
  std::erase_if(locks_, [&](const auto& lock) {
    LockHolder& holder = begun_.at(lock.second);
    const bool is_late = now() - holder.since >= std::chrono::milliseconds(config_.lock_ms);
    holder.is_expired = is_late && !holder.is_decided;
    return holder.is_expired;
  });
}

// One write of the disk at a time; what is committed meanwhile shares the next one.
void MvccNode::write_out() {
  if (!ClusterNode::log_.is_empty()) return;
  while (written_ < log_.size()) {
    const Write& write = log_.writes()[written_++];
    if (written_ < log_.size()) add(write);
    if (written_ == log_.size()) add(write, std::exchange(waiters_, {}));
  }
}

void MvccNode::on_safe(const Write&, const std::optional<std::vector<Waiter>>& waiters) {
  if (!waiters) return;
  const std::size_t safe_before = std::exchange(safe_, written_);
  write_out();
  if (safe_ == safe_before) return;
  trace("mvcc.safe", {{"at", last_visible()}});
  for (Place node = first + 1; node < cluster_size(); ++node) send_log(node, safe_before);
  for (const auto& [tx, node] : *waiters) {
    unlock(tx);
    trace("mvcc.decide", {{"tx", tx}, {"commits", true}});
    if (node != place()) tell(node, Committed{.tx = tx, .incarnation = incarnation_});
  }
  // Clients of this node come last.
  for (const auto& [tx, node] : *waiters) {
    if (node == place()) on_decision(tx, incarnation_, true);
  }
}

void MvccNode::send_log(Place node, std::size_t from) {
  if (place() != first) return;
  LogBatch message{.at = last_visible(), .log_index = from};
  const std::size_t most = from + static_cast<std::size_t>(config_.batch_writes);
  for (; from < std::min(safe_, most); ++from) message.writes.push_back(log_.writes()[from]);
  tell(node, std::move(message));
}

}  // namespace faultrig::mvcc_kv
