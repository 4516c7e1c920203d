// What committed transactions read and wrote, and the order in which they began and ended.
#pragma once

#include <algorithm>
#include <cstdint>
#include <span>
#include <vector>

#include "checkers/transactions/transaction_history.hpp"
#include "checkers/transactions/version_order.hpp"

namespace faultrig {

// A version of a key. The initial versions of all keys are numbered after the written ones.
struct KeyVersion {
  std::uint32_t key;
  std::uint32_t version;
};

// The external reads and writes of each committed transaction: the versions that it read before
// writing the key itself, and its final write to each key.
struct TransactionEffects {
  std::vector<std::uint32_t> reads_begin, writes_begin;
  std::vector<KeyVersion> reads, writes;
  // Some transaction read two versions of a key, or missed its own write.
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

// An index from each version to the committed transactions that read it, in order of invocation.
class VersionReaders {
 public:
  VersionReaders(const TransactionHistory& history, const TransactionEffects& effects);

  // Returns the committed transactions that read this version, in order of invocation.
  std::span<const std::uint32_t> of(std::uint32_t version) const {
    return {readers_.data() + begin_[version], begin_[version + 1] - begin_[version]};
  }

 private:
  std::vector<std::uint32_t> begin_, readers_;
};

// Returns whether every version that was read is an initial one or has a committed writer.
bool are_writers_known(const TransactionHistory& history, const TransactionEffects& effects);

// Computes the external reads and writes. `orders` may be nullptr for registers. Without
// `has_predicates`, rows that a predicate did not match do not count as read. Cost: linear.
TransactionEffects transaction_effects(const TransactionHistory& history,
                                       const VersionOrders* orders, bool has_predicates = true);

// Returns only the reads after which the same transaction wrote the key. These are the reads that
// cursor stability protects.
TransactionEffects reads_before_changes(const TransactionHistory& history,
                                        const VersionOrders& orders);

// The invocation or completion of a committed transaction.
struct TransactionBoundary {
  std::uint32_t transaction = TransactionHistory::none;  // `none` for any other event
  bool is_end = false;
};

// Returns the invocations and completions of committed transactions, indexed by event. Cost: linear
// in the number of events.
inline std::vector<TransactionBoundary> transaction_boundaries(const TransactionHistory& history) {
  std::int64_t latest = -1;
  for (const TransactionHistory::Interval& life : history.intervals) {
    latest = std::max(latest, life.end != Operation::never ? life.end : life.begin);
  }
  std::vector<TransactionBoundary> moments(static_cast<std::size_t>(latest + 1));
  for (std::uint32_t i = 0; i < history.size(); ++i) {
    if (!history.is_committed[i]) continue;
    const TransactionHistory::Interval& life = history.intervals[i];
    moments[static_cast<std::size_t>(life.begin)] = {i, false};
    if (life.end != Operation::never) {
      moments[static_cast<std::size_t>(life.end)] = {i, true};
    }
  }
  return moments;
}

}  // namespace faultrig
