// What committed transactions read and wrote, and the order in which they began and ended.
#pragma once

#include <algorithm>
#include <cstdint>
#include <span>
#include <vector>

#include "checkers/transactions/transaction_history.hpp"
#include "checkers/transactions/version_order.hpp"

namespace faultrig {

// What committed transactions do to the keys as a whole: which version each read before it wrote
// the key itself, and which it left behind. Cost: linear.

// Versions with the initial ones of all keys behind them.
struct KeyVersion {
  std::uint32_t key;
  std::uint32_t version;
};

// What each transaction read before it wrote the key itself, and what it left behind.
struct TransactionEffects {
  std::vector<std::uint32_t> reads_begin, writes_begin;
  std::vector<KeyVersion> reads, writes;
  // One transaction read two versions of a key, or not what it had written itself.
  bool is_contradictory = false;

  std::span<const KeyVersion> reads_of(std::uint32_t transaction) const {
    return {reads.data() + reads_begin[transaction],
            reads_begin[transaction + 1] - reads_begin[transaction]};
  }
  std::span<const KeyVersion> writes_of(std::uint32_t transaction) const {
    return {writes.data() + writes_begin[transaction],
            writes_begin[transaction + 1] - writes_begin[transaction]};
  }
};

// The transactions that took effect and read a version, in order of invocation.
class VersionReaders {
 public:
  VersionReaders(const TransactionHistory& history, const TransactionEffects& effects);

  std::span<const std::uint32_t> of(std::uint32_t version) const {
    return {readers_.data() + begin_[version], begin_[version + 1] - begin_[version]};
  }

 private:
  std::vector<std::uint32_t> begin_, readers_;
};

// Whether somebody who took effect wrote each version that was read, where it is not the first.
bool are_writers_known(const TransactionHistory& history, const TransactionEffects& effects);

// `orders` may be nullptr for registers. Without `has_predicates`, what a predicate did not match
// does not count as read.
TransactionEffects transaction_effects(const TransactionHistory& history,
                                       const VersionOrders* orders, bool has_predicates = true);

// Only reads, and of these all after which the transaction wrote the key itself: what cursor
// stability protects.
TransactionEffects reads_before_changes(const TransactionHistory& history,
                                        const VersionOrders& orders);

// What began and what ended, one after the other, of the transactions that took effect.

struct TransactionMoment {
  std::uint32_t transaction = TransactionHistory::none;  // `none`: nothing of these
  bool is_end = false;
};

// By the index of the event, which is dense in a history. Cost: linear in the largest.
inline std::vector<TransactionMoment> moments_of(const TransactionHistory& history) {
  std::int64_t latest = -1;
  for (const TransactionHistory::Life& life : history.lives) {
    latest = std::max(latest, life.end != Operation::never ? life.end : life.begin);
  }
  std::vector<TransactionMoment> moments(static_cast<std::size_t>(latest + 1));
  for (std::uint32_t i = 0; i < history.size(); ++i) {
    if (!history.is_committed[i]) continue;
    const TransactionHistory::Life& life = history.lives[i];
    moments[static_cast<std::size_t>(life.begin)] = {i, false};
    if (life.end != Operation::never) {
      moments[static_cast<std::size_t>(life.end)] = {i, true};
    }
  }
  return moments;
}

}  // namespace faultrig
