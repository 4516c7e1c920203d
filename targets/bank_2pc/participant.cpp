// A participant: locks, checks, writes down, votes; then it carries out what was decided.
//
// A yes is a promise, so its record is on the disk before it leaves, and its locks are held until
// the decision. The changes are made when the transaction commits; nobody can look before. A
// message that comes again gets the same answer and does nothing else.
#include <algorithm>

#include "targets/bank_2pc/bank_node.hpp"

namespace faultrig::bank_2pc {
namespace {

// Whether the balances allow the changes.
Answer check(const std::vector<Write>& writes, const std::map<Account, Money>& balances) {
  for (const Write& write : writes) {
    Money after = 0;
    // Only a planted bug carries a balance so far.
    const bool overflows = __builtin_add_overflow(balances.at(write.account), write.delta, &after);
    if (overflows || after > most_money) return Answer::overflow;
    if (after < 0) return Answer::insufficient;
  }
  return Answer::yes;
}

}  // namespace

LockRequest BankNode::locks_of(const Prepare& prepare) {
  LockRequest locks{prepare.tx, prepare.age, LockMode::exclusive, {}};
  for (const Write& write : prepare.writes) locks.accounts.push_back(write.account);
  return locks;
}

void BankNode::handle(Place from, const Prepare& message) {
  const TxId& tx = message.tx;
  const bool is_mine = std::ranges::all_of(message.writes, [&](const Write& write) {
    return ledger_.balances().contains(write.account);
  });
  if (from != tx.node || !is_mine) return;
  clock_ = clock_after(clock_, message.age.clock);
  turned_down_.erase(turned_down_.lower_bound({tx.node, 0}),
                     turned_down_.lower_bound({tx.node, message.mark}));
  if (ledger_.is_over(tx) || waiting_.contains(tx)) return;
  if (const auto doubt = doubts_.find(tx); doubt != doubts_.end()) {
    return when_durable({doubt->second.record, from, Vote{tx, Answer::yes}, Deed::Kind::voted_yes});
  }
  if (const auto done = ledger_.finished().find(tx); done != ledger_.finished().end()) {
    if (!done->second.commit) send(from, Vote{tx, Answer::refused});
    return;
  }
  if (const auto refused = turned_down_.find(tx); refused != turned_down_.end()) {
    return send(from, Vote{tx, refused->second});
  }
  if (ledger_.has_done(message.request)) return turn_down(tx, Answer::repeated);
  const bool is_in_progress = std::ranges::any_of(ledger_.prepared(), [&](const auto& entry) {
    return entry.second.request == message.request;
  });
  if (is_in_progress) return turn_down(tx, Answer::in_progress);
  lock(locks_of(message), message);
}

// Takes the locks of a prepare or of a read.
void BankNode::lock(LockRequest request, std::optional<Prepare> prepare) {
  const TxId tx = request.tx;
  const LockResult result = locks_.acquire(std::move(request));
  if (result == LockResult::waits) {
    waiting_[tx] = std::move(prepare);
    return;
  }
  on_turn(tx, prepare, result == LockResult::granted);
  if (result == LockResult::granted) serve_waiters();
}

void BankNode::on_turn(const TxId& tx, const std::optional<Prepare>& prepare, bool is_granted) {
  if (prepare) {
    is_granted ? this->prepare(*prepare) : turn_down(tx, Answer::conflict);
  } else {
    is_granted ? grant_read(tx) : send(tx.node, ReadValues{tx, Answer::conflict, 0, {}});
  }
}

void BankNode::serve_waiters() {
  for (const auto& [tx, is_granted] : locks_.turns()) {
    on_turn(tx, waiting_.extract(tx).mapped(), is_granted);
  }
}

void BankNode::release(const TxId& tx) {
  if (locks_.release(tx)) serve_waiters();
}

// Its locks are held.
void BankNode::prepare(const Prepare& message) {
  const TxId tx = message.tx;
  const Answer answer = check(message.writes, ledger_.balances());
  if (answer != Answer::yes) {
    turn_down(tx, answer);
    return release(tx);
  }
  const std::uint64_t record = write(message, !bugs_.has(Bug::tpc_no_durable_prepare));
  doubts_[tx] = {now_, after(config_.doubt_ms), 0, record};
  when_durable({record, tx.node, Vote{tx, Answer::yes}, Deed::Kind::voted_yes});
  if (bugs_.has(Bug::tpc_early_lock_release)) release(tx);
}

// Remembered until the coordinator is done with it, so that a copy of the prepare that comes later
// finds the same answer.
void BankNode::turn_down(const TxId& tx, Answer why) {
  turned_down_[tx] = why;
  send(tx.node, Vote{tx, why});
}

void BankNode::handle(Place, const Decide& message) {
  const TxId& tx = message.tx;
  if (doubts_.contains(tx)) {
    carry_out(tx, message.commit);
  } else if (const auto done = ledger_.finished().find(tx); done != ledger_.finished().end()) {
    if (message.commit && done->second.commit && bugs_.has(Bug::tpc_duplicate_commit_twice)) {
      ledger_.change(done->second.writes);
      note({Deed::Kind::committed_again, tx});
    }
  } else if (message.commit) {
    // It was carried out and forgotten long ago, or its coordinator would not call it over.
    if (waiting_.contains(tx)) return;
  } else if (!ledger_.is_over(tx)) {
    turned_down_[tx] = Answer::refused;  // whatever comes of it later comes too late
    if (waiting_.erase(tx) != 0) release(tx);
  }
  if (message.commit) when_durable({outcomes_[tx], tx.node, Acknowledge{tx}});
}

// Commits or aborts a transaction in doubt.
void BankNode::carry_out(const TxId& tx, bool commit) {
  const Prepare prepare = ledger_.prepared().at(tx);
  const std::uint64_t record = write(Outcome{tx, commit, prepare.request, prepare.writes});
  if (commit) outcomes_[tx] = wanted_ = record;
  doubts_.erase(tx);
  note({commit ? Deed::Kind::committed : Deed::Kind::aborted, tx});
  release(tx);
}

}  // namespace faultrig::bank_2pc
