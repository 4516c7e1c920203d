#include "checkers/transactions/version_order.hpp"

#include <algorithm>

namespace faultrig {

bool VersionOrders::counts(std::uint32_t version) const {
  const TransactionHistory::Version& known = history_.versions[version];
  return !known.is_ambiguous && known.writer < history_.size() &&
         history_.is_committed[known.writer];
}

// An element that stands in the list twice counts where it stands first.
void VersionOrders::add_list(std::uint32_t key) {
  const auto order = history_.order_of(key);
  shown_.push_back(0);
  for (std::uint32_t place = 0; place < order.size(); ++place) {
    const std::uint32_t version = order[place];
    if (counts(version) && history_.versions[version].position == place) {
      position_[version] = static_cast<std::uint32_t>(chain_.size()) - chain_begin_[key];
      chain_.push_back(version);
    }
    shown_.push_back(static_cast<std::uint32_t>(chain_.size()) - chain_begin_[key]);
  }
}

// Versions by key, those without a place in a chain.
void VersionOrders::count_open() {
  open_begin_.assign(history_.keys.size() + 1, 0);
  const auto is_open = [&](std::uint32_t version) {
    return history_.versions[version].position == TransactionHistory::none && counts(version) &&
           history_.has_order(history_.versions[version].key);
  };
  for (std::uint32_t version = 0; version < history_.versions.size(); ++version) {
    if (is_open(version)) ++open_begin_[history_.versions[version].key + 1];
  }
  for (std::size_t key = 1; key < open_begin_.size(); ++key)
    open_begin_[key] += open_begin_[key - 1];
  open_.resize(open_begin_.back());
  std::vector<std::uint32_t> next(open_begin_.begin(), open_begin_.end() - 1);
  for (std::uint32_t version = 0; version < history_.versions.size(); ++version) {
    if (is_open(version)) open_[next[history_.versions[version].key]++] = version;
  }
}

VersionOrders::VersionOrders(const TransactionHistory& history,
                             std::span<const std::uint32_t> ranks)
    : history_(history), position_(history.versions.size(), TransactionHistory::none) {
  count_open();
  const auto by_rank = [&](std::uint32_t a, std::uint32_t b) { return ranks[a] < ranks[b]; };
  shown_.reserve(history.order.size() + history.keys.size());
  for (std::uint32_t key = 0; key < history.keys.size(); ++key) {
    chain_begin_.push_back(static_cast<std::uint32_t>(chain_.size()));
    if (history.has_order(key)) {
      add_list(key);
    } else {
      shown_.resize(shown_.size() + history.order_of(key).size() + 1, 0);
    }
    if (ranks.empty()) continue;
    const auto open = open_.begin() + open_begin_[key];
    std::sort(open, open_.begin() + open_begin_[key + 1], by_rank);
    for (auto version = open; version != open_.begin() + open_begin_[key + 1]; ++version) {
      position_[*version] = static_cast<std::uint32_t>(chain_.size()) - chain_begin_[key];
      chain_.push_back(*version);
    }
  }
  chain_begin_.push_back(static_cast<std::uint32_t>(chain_.size()));
  if (!ranks.empty()) {
    open_.clear();
    open_begin_.assign(open_begin_.size(), 0);
  }
}

std::uint32_t VersionOrders::observed_prefix(const TransactionHistory::Access& read) const {
  if (read.version == TransactionHistory::none || !history_.has_order(read.key)) {
    return TransactionHistory::none;
  }
  if (read.version == TransactionHistory::initial) return 0;
  if (history_.kind == TransactionHistory::Kind::lists) {
    return shown_[history_.keys[read.key].order_begin + read.key + read.length];
  }
  if (chain_.empty()) return TransactionHistory::none;  // which saves a look at distant memory
  const std::uint32_t position = position_[read.version];
  return position == TransactionHistory::none ? position : position + 1;
}

std::vector<std::uint32_t> ranks_of(const TransactionHistory& history,
                                    const std::vector<std::uint32_t>& order) {
  std::vector<std::uint32_t> ranks(history.versions.size(), 0);
  std::uint32_t next = 0;
  for (const std::uint32_t transaction : order) {
    for (const TransactionHistory::Access& access : history.accesses_of(transaction)) {
      if (access.is_write && history.versions[access.version].writer == transaction) {
        ranks[access.version] = next++;
      }
    }
  }
  return ranks;
}

}  // namespace faultrig
