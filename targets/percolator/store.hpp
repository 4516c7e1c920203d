// The versions of some accounts, and the locks of transactions under way: rules without I/O.
//
// A lock has the new balance with it. It stands in the way of readers that are later than its
// transaction has begun, for that one may get a stamp before theirs.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "targets/percolator/messages.hpp"

namespace faultrig::percolator {

struct Defects {
  bool reads_through_locks = false;
  bool overlooks_conflicts = false;
  bool reads_latest = false;
};

class Store {
 public:
  Store() = default;
  explicit Store(Defects defects) : defects_(defects) {}

  void open(Account account, std::int64_t balance) { rows_[account].versions[0] = balance; }
  bool has(Account account) const { return rows_.contains(account); }
  // The lock that is in the way; nullptr: none is.
  const Lock* obstacle(Account account, Stamp stamp) const;
  std::int64_t read(Account account, Stamp stamp) const;
  // Whether the lock may be taken. Taking it again is possible.
  bool may_lock(const Lock& lock) const;
  void lock(const Lock& lock) { rows_[lock.account].lock = lock; }
  // Whether the transaction still has its lock there, or has committed already.
  bool may_commit(const Commit& commit) const;
  void commit(const Commit& commit);
  void undo(const Undo& undo);
  // The fate of a transaction, by one of its accounts: its stamp, 0 when it was undone, nothing
  // while it has its lock.
  std::optional<Stamp> fate(Account account, Stamp start) const;
  void forget_locks();  // a planted bug
  const std::optional<Lock>& lock_of(Account account) const { return rows_.at(account).lock; }

 private:
  struct Row {
    std::map<Stamp, std::int64_t> versions;  // balances by the stamps of their transactions
    std::map<Stamp, Stamp> committed;        // those stamps by the stamps at which they began
    std::set<Stamp> undone;
    std::optional<Lock> lock;
  };
  std::map<Account, Row> rows_;
  Defects defects_;
};

}  // namespace faultrig::percolator
