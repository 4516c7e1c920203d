// The locks of one participant: shared or exclusive on accounts, a transaction's all at once.
//
// Wait-die keeps it free of deadlocks, also across participants: a transaction waits only for
// younger ones, and dies where an older one is in its way; so nobody waits in a cycle. A newcomer
// also dies for an older one that waits, or a stream of readers would starve a writer. Source:
// Rosenkrantz, Stearns and Lewis 1978. Cost: linear in the transactions that hold or wait, times
// the accounts they name; a handful of each.
#pragma once

#include <algorithm>
#include <cstdint>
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
  // A transaction asks once, and again only when it has released.
  LockResult acquire(LockRequest request) {
    const bool is_behind = std::ranges::any_of(waiting_, [&](const LockRequest& waiter) {
      return waiter.age <= request.age && is_in_the_way(request, waiter);
    });
    const LockResult result = is_behind ? LockResult::dies : look(request);
    if (result == LockResult::granted) {
      holding_.push_back(std::move(request));
    } else if (result == LockResult::waits) {
      const auto place = std::ranges::upper_bound(waiting_, request.age, {}, &LockRequest::age);
      waiting_.insert(place, std::move(request));
    }
    return result;
  }
  // Holds, whoever else does: what a restarted participant finds prepared.
  void hold(LockRequest request) { holding_.push_back(std::move(request)); }

  // Gives up what the transaction holds or waits for; false when that is nothing.
  bool release(const TxId& tx) {
    const auto is_it = [&](const LockRequest& request) { return request.tx == tx; };
    return std::erase_if(waiting_, is_it) + std::erase_if(holding_, is_it) > 0;
  }

  struct Turn {
    TxId tx;
    bool granted = false;  // else it died
  };
  // The transactions that no longer wait, the oldest first. To be asked after every lock that was
  // granted, for it may stand in the way of a younger one that waits for another, and after every
  // release.
  std::vector<Turn> turns() {
    std::vector<Turn> turns;
    // By age: who is granted now may be the death of a younger one.
    for (auto waiter = waiting_.begin(); waiter != waiting_.end();) {
      const LockResult result = look(*waiter);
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
  static bool is_in_the_way(const LockRequest& a, const LockRequest& b) {
    if (a.mode == LockMode::shared && b.mode == LockMode::shared) return false;
    return std::ranges::any_of(a.accounts, [&](Account account) { return b.has(account); });
  }
  // What the holders in the way of the request mean for it.
  LockResult look(const LockRequest& request) const {
    LockResult result = LockResult::granted;
    for (const LockRequest& holder : holding_) {
      if (!is_in_the_way(request, holder)) continue;
      if (holder.age <= request.age) return LockResult::dies;
      result = LockResult::waits;
    }
    return result;
  }

  std::vector<LockRequest> holding_;
  std::vector<LockRequest> waiting_;  // the oldest first
};

}  // namespace faultrig::bank_2pc
