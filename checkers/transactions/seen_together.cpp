#include "checkers/transactions/seen_together.hpp"

#include <algorithm>
#include <unordered_map>

#include "checkers/transactions/transaction_effects.hpp"

namespace faultrig {
namespace {

struct OuterRead {
  std::uint32_t key;
  std::uint32_t version;
  std::uint32_t writer;
  std::uint32_t order;  // 0, 1, 2 ... in the transaction
};

class ViewScan {
 public:
  ViewScan(const TransactionHistory& history, const ViewRule& rule)
      : history_(history), rule_(rule), effects_(transaction_effects(history, nullptr)) {
    for (std::uint32_t i = 0; i < history.size(); ++i) {
      const auto begin = effects_.writes.begin() + effects_.writes_begin[i];
      const auto end = effects_.writes.begin() + effects_.writes_begin[i + 1];
      std::sort(begin, end, [](const KeyVersion& a, const KeyVersion& b) { return a.key < b.key; });
    }
  }

  std::optional<std::vector<VersionPair>> scan() {
    for (std::uint32_t i = 0; i < history_.size(); ++i) {
      if (!history_.is_committed[i]) continue;
      collect_reads(i);
      if (rule_.has_sessions) look_at_session(i);
      if (reads_.size() < 2) continue;
      for (std::size_t at = 0; at < reads_.size(); ++at) {
        const bool is_first =
            std::none_of(reads_.begin(), reads_.begin() + static_cast<std::ptrdiff_t>(at),
                         [&](const OuterRead& other) { return other.writer == reads_[at].writer; });
        if (is_first) look_at(reads_[at]);
      }
    }
    if (has_missed_first_) return std::nullopt;
    std::sort(pairs_.begin(), pairs_.end());
    pairs_.erase(std::unique(pairs_.begin(), pairs_.end()), pairs_.end());
    return std::move(pairs_);
  }

 private:
  void collect_reads(std::uint32_t transaction) {
    reads_.clear();
    std::uint32_t order = 0;
    for (const TransactionHistory::Access& access : history_.accesses_of(transaction)) {
      ++order;
      if (access.is_write || access.is_unmatched || access.version == TransactionHistory::none)
        continue;
      const bool is_initial = access.version == TransactionHistory::initial;
      const std::uint32_t writer =
          is_initial ? access.version : history_.versions[access.version].writer;
      const bool counts = is_initial || (writer < history_.size() &&
                                         history_.is_committed[writer] && writer != transaction);
      if (counts) reads_.push_back({access.key, access.version, writer, order});
    }
  }

  static const KeyVersion* find_write(std::span<const KeyVersion> writes, std::uint32_t key) {
    const auto found =
        std::lower_bound(writes.begin(), writes.end(), key,
                         [](const KeyVersion& write, std::uint32_t k) { return write.key < k; });
    return found != writes.end() && found->key == key ? &*found : nullptr;
  }

  // `seen`: the first read that shows its writer.
  void look_at(const OuterRead& seen) {
    if (seen.writer == TransactionHistory::initial) return;
    const auto writes = effects_.writes_of(seen.writer);
    // A transaction that reads two values of one key breaks read atomic anyhow.
    const bool wrote_no_other = find_write(writes, seen.key) != nullptr && writes.size() == 1;
    if (wrote_no_other && !rule_.only_afterwards) return;
    for (const OuterRead& read : reads_) {
      if (read.writer == seen.writer || (rule_.only_afterwards && read.order < seen.order))
        continue;
      const KeyVersion* write = find_write(writes, read.key);
      if (write == nullptr) continue;
      must_precede(write->version, read.version);
    }
  }

  // The client's last earlier write to each key is enough: its order counts anyhow.
  void look_at_session(std::uint32_t transaction) {
    auto& written = written_by_[history_.lives[transaction].process];
    for (const OuterRead& read : reads_) {
      const auto own = written.find(read.key);
      if (own != written.end()) must_precede(own->second, read.version);
    }
    for (const KeyVersion& write : effects_.writes_of(transaction)) {
      written[write.key] = write.version;
    }
  }

  void must_precede(std::uint32_t version, std::uint32_t read) {
    if (read == TransactionHistory::initial) {
      has_missed_first_ = true;
    } else if (read != version) {
      pairs_.push_back({version, read});
    }
  }

  const TransactionHistory& history_;
  const ViewRule rule_;
  TransactionEffects effects_;
  std::vector<OuterRead> reads_;  // of the transaction that is looked at
  std::unordered_map<ProcessId, std::unordered_map<std::uint32_t, std::uint32_t>> written_by_;
  std::vector<VersionPair> pairs_;
  bool has_missed_first_ = false;
};

}  // namespace

std::optional<std::vector<VersionPair>> pairs_seen_together(const TransactionHistory& history,
                                                            const ViewRule& rule) {
  return ViewScan(history, rule).scan();
}

}  // namespace faultrig
