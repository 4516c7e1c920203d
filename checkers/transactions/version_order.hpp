// The known version order of each key: a totally ordered chain, followed by "open" versions whose
// order among themselves is unknown.
//
// A list that was read is a chain, and appends that no read shows are open. For a register only the
// initial version is known. A caller with a guess or a solution can rank every version, and then
// none is open. Only versions with a single, committed writer count. Cost: linear, plus a sort for
// ranks.
#pragma once

#include <compare>
#include <cstdint>
#include <span>
#include <vector>

#include "checkers/transactions/transaction_history.hpp"

namespace faultrig {

// Two versions of a key of which one is known to come before the other.
struct VersionPair {
  std::uint32_t earlier;
  std::uint32_t later;
  friend auto operator<=>(const VersionPair&, const VersionPair&) = default;
};

// Returns a rank for each version, given an order of transactions. The versions of one transaction
// keep the order in which it wrote them.
std::vector<std::uint32_t> ranks_of(const TransactionHistory& history,
                                    const std::vector<std::uint32_t>& order);

class VersionOrders {
 public:
  // `ranks` has an entry for each version, and orders those that no read does, the lowest first. If
  // it is empty, they stay open.
  VersionOrders(const TransactionHistory& history, std::span<const std::uint32_t> ranks);

  // Returns the versions of a key whose order is known, in that order.
  std::span<const std::uint32_t> chain_of(std::uint32_t key) const {
    return {chain_.data() + chain_begin_[key], chain_begin_[key + 1] - chain_begin_[key]};
  }
  // Returns the versions of a key that follow its chain in an unknown order.
  std::span<const std::uint32_t> unordered_of(std::uint32_t key) const {
    return {open_.data() + open_begin_[key], open_begin_[key + 1] - open_begin_[key]};
  }
  // Returns the length of the prefix of the chain that a read observed; `none` if its version is
  // unknown or open.
  std::uint32_t observed_prefix(const TransactionHistory::Access& read) const;
  // Returns a version's index in its chain; `none` if it is open or does not count.
  std::uint32_t position_of(std::uint32_t version) const { return position_[version]; }

 private:
  // Returns whether the version has a single, committed writer.
  bool counts(std::uint32_t version) const;
  // Appends the key's known order to `chain_`, and fills in `position_` and `shown_` for it.
  void add_list(std::uint32_t key);
  // Fills `open_` and `open_begin_` with the versions that no read orders.
  void count_open();

  const TransactionHistory& history_;
  std::vector<std::uint32_t> chain_begin_;
  std::vector<std::uint32_t> chain_;
  std::vector<std::uint32_t> open_begin_;
  std::vector<std::uint32_t> open_;
  std::vector<std::uint32_t> position_;
  // For each prefix of a list, how many of its elements are in the chain.
  std::vector<std::uint32_t> shown_;
};

}  // namespace faultrig
