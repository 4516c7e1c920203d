#include "targets/percolator/percolator_node.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "targets/kit/accounts.hpp"

namespace faultrig::percolator {
namespace {

constexpr TimerId tick = 1;
constexpr std::int64_t tick_ms = 20;
constexpr Stamp reserved_at_once = 1'000;

}  // namespace

std::string PercolatorNode::describe() const {
  return fmt::format("{} transactions under way, {} readers wait, last stamp {}",
                     transactions_.size(), readers_.size(), last_);
}

void PercolatorNode::on_start(const Start& start) {
  for (Account account = place(); account < config_.accounts; account += cluster_size()) {
    store_.open(account, Accounts::of(config_).first_balance(account));
  }
  Random chance = recover(start, [this](const Record& record) { apply(record); });
  // What was reserved may have been given out.
  last_ = usable_ = reserved_;
  if (bugs_.has(Bug::perc_locks_volatile)) store_.forget_locks();
  life_ = fmt::format("{}-{}", name(), chance.between(1, std::int64_t{1} << 52));
  trace("percolator.recover", {{"stamp", last_}});
  set_timer(tick, tick_ms);
}

void PercolatorNode::on_timer(TimerId) {
  set_timer(tick, tick_ms);
  give_up_late_ones();
  ask_for_fates();
}

// --- the oracle ---

void PercolatorNode::handle(Place from, const Draw& draw) {
  if (place() != oracle) return;
  draws_.emplace_back(from, draw);
  give_out_stamps();
}

void PercolatorNode::give_out_stamps() {
  while (!draws_.empty() && last_ < usable_) {
    const auto [from, draw] = draws_.front();
    draws_.pop_front();
    tell(from, Drawn{draw.id, draw.for_commit, ++last_});
  }
  if (draws_.empty() || is_reserving_) return;
  is_reserving_ = true;
  write(Reserved{usable_ + reserved_at_once});
}

// --- accounts ---

void PercolatorNode::apply(const Record& record) {
  if (const auto* lock = std::get_if<Lock>(&record)) {
    if (!store_.has(lock->account)) return;
    store_.lock(*lock);
    locked_at_[lock->account] = now();
  } else if (const auto* commit = std::get_if<Commit>(&record)) {
    if (store_.has(commit->account)) store_.commit(*commit);
  } else if (const auto* undo = std::get_if<Undo>(&record)) {
    if (store_.has(undo->account)) store_.undo(*undo);
  } else {
    reserved_ = std::get<Reserved>(record).up_to;
  }
}

void PercolatorNode::write(Record record, Waiting waiting) {
  apply(record);
  ++written_;
  add(std::move(record), std::move(waiting));
}

void PercolatorNode::on_safe(const Record& record, const Waiting& waiting) {
  ++safe_;
  if (const auto* reserved = std::get_if<Reserved>(&record)) {
    usable_ = reserved->up_to;
    is_reserving_ = false;
    give_out_stamps();
  }
  if (waiting.message) tell(waiting.to, *waiting.message);
  while (!later_.empty() && later_.front().records <= safe_) {
    const Later one = std::move(later_.front());
    later_.pop_front();
    tell(one.to, one.message);
  }
}

// What a crash could take back is not told.
void PercolatorNode::tell_when_safe(Place to, PeerMessage message) {
  if (safe_ == written_) return tell(to, std::move(message));
  later_.push_back({written_, to, std::move(message)});
}

void PercolatorNode::handle(Place from, const Get& get) {
  if (!store_.has(get.account)) return;
  if (store_.obstacle(get.account, get.stamp) != nullptr) {
    readers_.push_back({from, get});
    return;
  }
  tell_when_safe(from, Got{get.id, get.account, store_.read(get.account, get.stamp)});
}

void PercolatorNode::answer_readers() {
  std::vector<Reader> readers;
  readers.swap(readers_);
  for (const Reader& reader : readers) handle(reader.from, reader.get);
}

void PercolatorNode::handle(Place from, const Lock& lock) {
  if (!store_.has(lock.account)) return;
  if (!store_.may_lock(lock)) return tell_when_safe(from, Locked{lock.id, lock.account, false});
  write(lock, {Locked{lock.id, lock.account, true}, from});
}

void PercolatorNode::handle(Place from, const Commit& commit) {
  if (!store_.has(commit.account)) return;
  if (!store_.may_commit(commit)) {
    return tell_when_safe(from, Committed{commit.id, commit.account, false});
  }
  write(commit, {Committed{commit.id, commit.account, true}, from});
  answer_readers();
}

void PercolatorNode::handle(Place, const Undo& undo) {
  if (!store_.has(undo.account)) return;
  write(undo);
  answer_readers();
}

// --- locks that were left behind ---

void PercolatorNode::ask_for_fates() {
  const NodeTime patience = std::chrono::milliseconds(config_.lock_ms);
  std::set<Account> accounts;
  for (const Reader& reader : readers_) accounts.insert(reader.get.account);
  for (const Account account : accounts) {
    const std::optional<Lock> lock = store_.lock_of(account);
    if (!lock || now() - locked_at_[account] < patience) continue;
    if (bugs_.has(Bug::perc_guesses_fate)) {
      handle(place(), Undo{account, lock->start});
    } else {
      tell(home_of(lock->primary), AskFate{lock->primary, account, lock->start});
    }
  }
}

// The asker has waited long enough: a transaction that still has its lock is undone.
void PercolatorNode::handle(Place from, const AskFate& ask) {
  if (!store_.has(ask.primary)) return;
  const std::optional<Stamp> stamp = store_.fate(ask.primary, ask.start);
  if (stamp.value_or(0) > 0) return tell_when_safe(from, Fate{ask.account, ask.start, *stamp});
  write(Undo{ask.primary, ask.start}, {Fate{ask.account, ask.start, 0}, from});
  answer_readers();
}

void PercolatorNode::handle(Place from, const Fate& fate) {
  if (fate.stamp == 0) return handle(from, Undo{fate.account, fate.start});
  if (!store_.has(fate.account)) return;
  write(Commit{"", fate.account, fate.start, fate.stamp});
  answer_readers();
}

}  // namespace faultrig::percolator
