// The lock table of one participant. Locks on accounts are shared or exclusive, and a transaction
// takes all of its locks at once.
//
// Wait-die prevents deadlocks, even across participants: a transaction waits only for younger ones,
// and dies (aborts) if it conflicts with an older one. It also dies if it conflicts with an older
// waiter, or a stream of readers would starve a writer. Source: Rosenkrantz, Stearns and Lewis
// 1978. Cost: linear in the holders and waiters times their accounts; there are only a few of each.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "targets/bank_2pc/messages.hpp"

namespace faultrig::bank_2pc {

enum class LockMode : std::uint8_t { shared, exclusive };
enum class LockResult : std::uint8_t { granted, waits, dies };

struct LockRequest {
  TxId tx;
  Age age;
  LockMode mode = LockMode::exclusive;
  std::vector<Account> accounts;
  bool has(Account account) const { return std::ranges::find(accounts, account) != accounts.end(); }
};

class LockTable {
 public:
  // Grants, queues or rejects the request. A transaction must release before it acquires again.
  LockResult acquire(LockRequest request) {
    const bool is_behind = std::ranges::any_of(waiting_, [&](const LockRequest& waiter) {
      return waiter.age <= request.age && conflicts(request, waiter);
    });
    const LockResult result = is_behind ? LockResult::dies : check_holders(request);
    if (result == LockResult::granted) {
      holding_.push_back(std::move(request));
    } else if (result == LockResult::waits) {
      const auto place = std::ranges::upper_bound(waiting_, request.age, {}, &LockRequest::age);
      waiting_.insert(place, std::move(request));
    }
    return result;
  }
  // Grants the locks without checking for conflicts. Recovery uses this for prepared transactions.
  void hold(LockRequest request) { holding_.push_back(std::move(request)); }

  // Removes the transaction as a holder or waiter. Returns false if it was neither.
  bool release(const TxId& tx) {
    const auto is_it = [&](const LockRequest& request) { return request.tx == tx; };
    return std::erase_if(waiting_, is_it) + std::erase_if(holding_, is_it) > 0;
  }

  // How a transaction's wait ended.
  struct WaitResult {
    TxId tx;
    bool granted = false;  // false: it died
  };
  // Grants or kills every waiter that need not wait any longer, and returns them, oldest first.
  // Call it after every release and after every grant, since a new holder may kill a younger
  // waiter.
  std::vector<WaitResult> turns() {
    std::vector<WaitResult> turns;
    // Oldest first, because granting one waiter may kill a younger one.
    for (auto waiter = waiting_.begin(); waiter != waiting_.end();) {
      const LockResult result = check_holders(*waiter);
      if (result == LockResult::waits) {
        ++waiter;
        continue;
      }
      turns.push_back({waiter->tx, result == LockResult::granted});
      if (result == LockResult::granted) holding_.push_back(std::move(*waiter));
      waiter = waiting_.erase(waiter);
    }
    return turns;
  }

  const std::vector<LockRequest>& holding() const { return holding_; }
  const std::vector<LockRequest>& waiting() const { return waiting_; }

 private:
  static bool conflicts(const LockRequest& a, const LockRequest& b) {
    if (a.mode == LockMode::shared && b.mode == LockMode::shared) return false;
    return std::ranges::any_of(a.accounts, [&](Account account) { return b.has(account); });
  }
  // Applies wait-die without changing the table: returns `granted` if no holder conflicts with the
  // request, `waits` if only younger ones do, and otherwise `dies`.
  LockResult check_holders(const LockRequest& request) const {
    LockResult result = LockResult::granted;
    for (const LockRequest& holder : holding_) {
      if (!conflicts(request, holder)) continue;
      if (holder.age <= request.age) return LockResult::dies;
      result = LockResult::waits;
    }
    return result;
  }

  std::vector<LockRequest> holding_;
  std::vector<LockRequest> waiting_;  // the oldest first
};

}  // namespace faultrig::bank_2pc
