#include "checkers/transactions/transaction_effects.hpp"

#include <algorithm>
#include <utility>

#include "checkers/history/compact/large_pages.hpp"

namespace faultrig {
namespace {

using transaction_numbers::none;

// The initial version of a key where it was read as nobody had written it.
std::uint32_t version_read(const TransactionHistory& history, const VersionOrders* orders,
                           const TransactionHistory::Access& access) {
  const std::uint32_t place = orders != nullptr ? orders->observed_prefix(access)
                              : access.version == TransactionHistory::initial ? 0
                                                                              : none;
  if (place == 0) return static_cast<std::uint32_t>(history.versions.size()) + access.key;
  return place == none ? access.version : orders->chain_of(access.key)[place - 1];
}

class EffectReader {
 public:
  EffectReader(const TransactionHistory& history, const VersionOrders* orders, bool has_predicates)
      : history_(history),
        orders_(orders),
        has_predicates_(has_predicates),
        read_by_(history.keys.size(), none),
        written_by_(history.keys.size(), none),
        place_(history.keys.size(), 0) {}

  TransactionEffects read() {
    effects_.reads_begin.reserve(history_.size() + 1);
    effects_.writes_begin.reserve(history_.size() + 1);
    reserve_large(effects_.reads, history_.accesses.size());
    reserve_large(effects_.writes, history_.versions.size());
    for (std::uint32_t i = 0; i < history_.size(); ++i) {
      effects_.reads_begin.push_back(static_cast<std::uint32_t>(effects_.reads.size()));
      effects_.writes_begin.push_back(static_cast<std::uint32_t>(effects_.writes.size()));
      if (!history_.is_committed[i]) continue;
      for (const TransactionHistory::Access& access : history_.accesses_of(i)) add(i, access);
    }
    effects_.reads_begin.push_back(static_cast<std::uint32_t>(effects_.reads.size()));
    effects_.writes_begin.push_back(static_cast<std::uint32_t>(effects_.writes.size()));
    return std::move(effects_);
  }

 private:
  void add(std::uint32_t transaction, const TransactionHistory::Access& access) {
    const std::uint32_t key = access.key;
    if (access.is_write) {
      if (written_by_[key] != transaction) {
        written_by_[key] = transaction;
        place_[key] = static_cast<std::uint32_t>(effects_.writes.size());
        effects_.writes.push_back({key, access.version});
      }
      effects_.writes[place_[key]].version = access.version;
      return;
    }
    if (access.version == none || (access.is_unmatched && !has_predicates_)) return;
    const std::uint32_t version = version_read(history_, orders_, access);
    if (written_by_[key] == transaction) {
      if (effects_.writes[place_[key]].version != version) effects_.is_contradictory = true;
      return;
    }
    if (read_by_[key] != transaction) {
      read_by_[key] = transaction;
      place_[key] = static_cast<std::uint32_t>(effects_.reads.size());
      effects_.reads.push_back({key, version});
    } else if (effects_.reads[place_[key]].version != version) {
      effects_.is_contradictory = true;
    }
  }

  const TransactionHistory& history_;
  const VersionOrders* orders_;
  bool has_predicates_;
  TransactionEffects effects_;
  std::vector<std::uint32_t> read_by_, written_by_;  // of a key: the last transaction that did
  std::vector<std::uint32_t> place_;                 // of a key: in `reads`, then in `writes`
};

}  // namespace

VersionReaders::VersionReaders(const TransactionHistory& history, const TransactionEffects& effects)
    : begin_(history.versions.size() + history.keys.size() + 1, 0), readers_(effects.reads.size()) {
  for (const KeyVersion& read : effects.reads) ++begin_[read.version];
  std::uint32_t sum = 0;
  for (std::uint32_t& place : begin_) place = sum += place;
  for (std::uint32_t i = history.size(); i-- > 0;) {
    for (const KeyVersion& read : effects.reads_of(i)) readers_[--begin_[read.version]] = i;
  }
}

bool are_writers_known(const TransactionHistory& history, const TransactionEffects& effects) {
  return std::all_of(effects.reads.begin(), effects.reads.end(), [&](const KeyVersion& read) {
    if (read.version >= history.versions.size()) return true;
    const std::uint32_t writer = history.versions[read.version].writer;
    return writer < history.size() && history.is_committed[writer];
  });
}

TransactionEffects transaction_effects(const TransactionHistory& history,
                                       const VersionOrders* orders, bool has_predicates) {
  return EffectReader(history, orders, has_predicates).read();
}

TransactionEffects reads_before_changes(const TransactionHistory& history,
                                        const VersionOrders& orders) {
  TransactionEffects effects;
  std::vector<std::uint32_t> written(history.keys.size(),
                                     none);  // by whom, after what is looked at
  for (std::uint32_t i = 0; i < history.size(); ++i) {
    effects.reads_begin.push_back(static_cast<std::uint32_t>(effects.reads.size()));
    if (!history.is_committed[i]) continue;
    const auto accesses = history.accesses_of(i);
    for (std::size_t at = accesses.size(); at-- > 0;) {
      const TransactionHistory::Access& access = accesses[at];
      if (access.is_write) {
        written[access.key] = i;
      } else if (access.version != none && !access.is_unmatched && written[access.key] == i) {
        effects.reads.push_back({access.key, version_read(history, &orders, access)});
      }
    }
  }
  effects.reads_begin.push_back(static_cast<std::uint32_t>(effects.reads.size()));
  return effects;
}

}  // namespace faultrig
