// Anomalies between two transactions: what one saw of the other, and what both did to one key.
#include <algorithm>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "checkers/transactions/plain_anomalies.hpp"

namespace faultrig {
namespace {

using Access = TransactionHistory::Access;
using transaction_numbers::none;
constexpr std::uint32_t before_first = TransactionHistory::initial;

// What a transaction read before it wrote the key itself.
struct OutsideRead {
  Access access;
  bool is_updated;  // it wrote the key after that
};

bool has_known_result(const TransactionHistory& history, const Access& access) {
  return !access.is_write && access.version != none && !access.is_unmatched &&
         history.has_order(access.key);
}

std::vector<OutsideRead> outside_reads(const TransactionHistory& history,
                                       std::uint32_t transaction) {
  std::vector<OutsideRead> reads;
  std::unordered_map<std::uint32_t, bool> written;
  for (const Access& access : history.accesses_of(transaction)) {
    if (access.is_write) {
      written[access.key] = true;
    } else if (has_known_result(history, access) && !written.contains(access.key)) {
      reads.push_back({access, false});
    }
  }
  for (OutsideRead& read : reads) read.is_updated = written.contains(read.access.key);
  return reads;
}

// How many versions the reads of one key show, in the order of the transaction.
class KeyReads {
 public:
  void add(std::uint32_t order, std::uint32_t shown) {
    orders_.push_back(order);
    fewest_.push_back(shown);
  }
  // After the last: makes each number the fewest from there on.
  void finish() {
    for (std::size_t i = fewest_.size(); i-- > 1;) {
      fewest_[i - 1] = std::min(fewest_[i - 1], fewest_[i]);
    }
  }
  // Whether a read after `order` does not show the version at this position.
  bool misses_after(std::uint32_t order, std::uint32_t position) const {
    const auto next = std::upper_bound(orders_.begin(), orders_.end(), order) - orders_.begin();
    return next < static_cast<std::ptrdiff_t>(fewest_.size()) &&
           fewest_[static_cast<std::size_t>(next)] <= position;
  }

 private:
  std::vector<std::uint32_t> orders_;
  std::vector<std::uint32_t> fewest_;
};

class PairScan {
 public:
  PairScan(const TransactionHistory& history, PlainFindings& findings)
      : history_(history), findings_(findings), seen_by_(history.size(), none) {}

  void scan(std::uint32_t transaction) {
    std::unordered_set<std::uint32_t> keys;
    for (const OutsideRead& read : outside_reads(history_, transaction)) {
      const bool is_first = keys.insert(read.access.key).second;
      if (is_first && read.is_updated) look_for_lost_update(transaction, read.access);
    }
    check_view(transaction);
  }

 private:
  // Reads that follow the transaction's own writes count too: its append hides nothing of a list.
  void check_view(std::uint32_t transaction) {
    const bool are_lists = history_.kind == TransactionHistory::Kind::lists;
    std::unordered_map<std::uint32_t, KeyReads> reads_of;  // of a key
    seen_.clear();
    std::uint32_t order = 0;
    for (const Access& read : history_.accesses_of(transaction)) {
      ++order;
      if (!has_known_result(history_, read)) continue;
      // All that is known of a register's order is that the initial version comes first.
      const bool shows_all = !are_lists && read.version != before_first;
      reads_of[read.key].add(order, shows_all ? none : read.length);
      if (shows_all) see(transaction, read.version, order);
      for (const std::uint32_t element : history_.order_of(read.key).first(read.length)) {
        if (!history_.versions[element].is_ambiguous) see(transaction, element, order);
      }
    }
    for (auto& [key, key_reads] : reads_of) key_reads.finish();
    for (const auto& [writer, when] : seen_) look_for_gaps(transaction, writer, when, reads_of);
  }

  void see(std::uint32_t reader, std::uint32_t version, std::uint32_t order) {
    const std::uint32_t writer = history_.versions[version].writer;
    if (writer >= history_.size() || !history_.is_committed[writer] || writer == reader) return;
    if (std::exchange(seen_by_[writer], reader) != reader) seen_.emplace_back(writer, order);
  }

  void look_for_lost_update(std::uint32_t transaction, const Access& read) {
    const std::uint64_t version =
        history_.kind == TransactionHistory::Kind::lists ? read.length : read.version;
    const auto [first, is_first] =
        updater_.try_emplace(std::uint64_t{read.key} << 32 | version, transaction);
    if (!is_first && first->second != transaction) {
      findings_.add(
          {PlainAnomaly::lost_update, read.key, read.version, transaction, first->second});
    }
  }

  void look_for_gaps(std::uint32_t transaction, std::uint32_t writer, std::uint32_t when,
                     const std::unordered_map<std::uint32_t, KeyReads>& reads_of) {
    const bool are_lists = history_.kind == TransactionHistory::Kind::lists;
    for (const Access& write : history_.accesses_of(writer)) {
      if (!write.is_write || history_.versions[write.version].is_ambiguous) continue;
      const auto reads = reads_of.find(write.key);
      if (reads == reads_of.end()) continue;
      const std::uint32_t position = are_lists ? history_.versions[write.version].position : 0;
      const bool is_unread = position == none;  // so every read misses it
      const std::uint32_t place = is_unread ? none - 1 : position;
      const bool is_later = reads->second.misses_after(when, place);
      if (!is_later && !reads->second.misses_after(0, place)) continue;
      findings_.add({is_later ? PlainAnomaly::vanished : PlainAnomaly::fractured_read, write.key,
                     write.version, transaction, writer});
    }
  }

  const TransactionHistory& history_;
  PlainFindings& findings_;
  std::unordered_map<std::uint64_t, std::uint32_t> updater_;  // of a version of a key
  std::vector<std::uint32_t> seen_by_;  // of a writer: the last transaction that saw it
  // The writers that the current transaction saw, each with the first read that shows it.
  std::vector<std::pair<std::uint32_t, std::uint32_t>> seen_;
};

// What clients wrote to each key before, against what they read of it later.
class SessionScan {
 public:
  SessionScan(const TransactionHistory& history, PlainFindings& findings)
      : history_(history), findings_(findings) {}

  void scan(std::uint32_t transaction) {
    auto& written = written_by_[history_.lives[transaction].process];
    for (const OutsideRead& read : outside_reads(history_, transaction)) {
      const auto own = written.find(read.access.key);
      if (own == written.end() || !misses(read.access, own->second)) continue;
      findings_.add({PlainAnomaly::forgotten_write, read.access.key, own->second, transaction,
                     history_.versions[own->second].writer});
    }
    for (const Access& access : history_.accesses_of(transaction)) {
      if (!access.is_write || history_.versions[access.version].is_ambiguous) continue;
      const auto [own, is_first] = written.try_emplace(access.key, access.version);
      // For lists, take the version that comes last, or that no read shows at all.
      if (!is_first && place_of(own->second) <= place_of(access.version)) {
        own->second = access.version;
      }
    }
  }

 private:
  std::uint32_t place_of(std::uint32_t version) const {
    return history_.versions[version].position;
  }

  // All that is known of a register's order is that the initial version comes first.
  bool misses(const Access& read, std::uint32_t version) const {
    return history_.kind == TransactionHistory::Kind::lists ? read.length <= place_of(version)
                                                            : read.version == before_first;
  }

  const TransactionHistory& history_;
  PlainFindings& findings_;
  std::unordered_map<ProcessId, std::unordered_map<std::uint32_t, std::uint32_t>> written_by_;
};

}  // namespace

void find_between(const TransactionHistory& history, const std::vector<std::uint32_t>& suspects,
                  PlainFindings& findings) {
  PairScan scan(history, findings);
  SessionScan sessions(history, findings);
  for (const std::uint32_t transaction : suspects) {
    if (!history.is_committed[transaction]) continue;
    scan.scan(transaction);
    sessions.scan(transaction);
  }
}

}  // namespace faultrig
