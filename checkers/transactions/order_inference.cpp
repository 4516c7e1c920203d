#include "checkers/transactions/order_inference.hpp"

#include <algorithm>
#include <numeric>
#include <unordered_map>
#include <utility>

#include "checkers/transactions/event_graph.hpp"
#include "checkers/transactions/transaction_effects.hpp"

namespace faultrig {
namespace {

// Versions that transactions left behind and whose order reads do not tell, by key.
// Keys with fewer than `least` are left out.
std::vector<std::vector<std::uint32_t>> open_versions(const TransactionHistory& history,
                                                      std::size_t minimum) {
  const VersionOrders orders(history, {});
  std::vector<std::vector<std::uint32_t>> open;
  for (std::uint32_t key = 0; key < history.keys.size(); ++key) {
    std::vector<std::uint32_t> versions;
    for (const std::uint32_t version : orders.unordered_of(key)) {
      if (history.versions[version].is_last) versions.push_back(version);
    }
    if (versions.size() >= minimum) open.push_back(std::move(versions));
  }
  return open;
}

// Rows of bits: which versions of a key come after which, as far as they stand after it anyhow.
class AfterTable {
 public:
  explicit AfterTable(std::size_t size) : words_((size + 63) / 64), rows_(size * words_, 0) {}

  bool has(std::size_t earlier, std::size_t later) const {
    return (rows_[earlier * words_ + later / 64] >> (later % 64) & 1) != 0;
  }
  // With all that comes after it.
  void add(std::size_t earlier, std::size_t later) {
    rows_[earlier * words_ + later / 64] |= std::uint64_t{1} << (later % 64);
    for (std::size_t i = later / 64; i < words_; ++i) {
      rows_[earlier * words_ + i] |= rows_[later * words_ + i];
    }
  }

 private:
  std::size_t words_;
  std::vector<std::uint64_t> rows_;
};

constexpr std::size_t many_pairs = 10'000;

class PairInference {
 public:
  PairInference(const TransactionHistory& history, const VersionReaders& readers,
                const InferenceLimits& limits, std::uint64_t& steps)
      : history_(history),
        readers_(readers),
        limits_(limits),
        steps_(steps),
        keys_(open_versions(history, limits.is_one_round ? 1 : 2)) {}

  InferredOrder infer(std::vector<VersionPair> known) {
    set_lanes();
    InferredOrder result;
    result.pairs = std::move(known);
    std::size_t before = ~std::size_t{0};  // open pairs
    while (true) {
      const GraphOptions options{
          limits_.level.has_sessions, limits_.level.has_real_time, {}, result.pairs};
      const EventGraph events(dependency_graph(history_, options), limits_.level);
      const EventReach reach(events, sources_of(events), limits_.level.has_sessions,
                             limits_.max_bytes);
      spend(events.size());
      if (reach.has_cycle()) {
        result.kind = InferredOrder::Kind::cycle;
        return result;
      }
      if (!reach.is_ready() || steps_ == 0) return result;
      found_.clear();
      result.open.clear();
      std::vector<std::uint32_t> place(events.size());
      for (std::uint32_t i = 0; i < reach.order().size(); ++i) place[reach.order()[i]] = i;
      for (std::vector<std::uint32_t>& versions : keys_) {
        std::sort(versions.begin(), versions.end(), [&](std::uint32_t a, std::uint32_t b) {
          return place[events.commit_of(writer_of(a))] < place[events.commit_of(writer_of(b))];
        });
        look_at(versions, events, reach, result.open);
        if (steps_ == 0) return result;
      }
      std::sort(found_.begin(), found_.end());
      std::swap(found_, result.pairs);
      // What is known stays known, so that it is all when nothing was added.
      // With very many pairs the last few are left to the search, which is cheaper than going on.
      const std::size_t min_gain = before > many_pairs ? before / 10 : 1;
      const bool is_settled = result.open.empty() || result.open.size() + min_gain > before;
      before = result.open.size();
      if (!is_settled && !limits_.is_one_round) continue;
      const bool is_late = limits_.is_one_round && misses_a_cause(events, reach);
      result.kind = is_late ? InferredOrder::Kind::cycle : InferredOrder::Kind::open;
      return result;
    }
  }

 private:
  std::uint32_t writer_of(std::uint32_t version) const { return history_.versions[version].writer; }
  void spend(std::size_t steps) { steps_ -= std::min<std::uint64_t>(steps_, steps); }

  // Clients share a lane where time says that one came after the other.
  void set_lanes() {
    std::vector<std::int64_t> free_from;  // of a lane
    std::unordered_map<ProcessId, std::uint32_t> lane_of, left;
    lanes_.assign(history_.size(), 0);
    for (std::uint32_t i = 0; i < history_.size(); ++i) {
      if (history_.is_committed[i]) ++left[history_.intervals[i].process];
    }
    for (std::uint32_t i = 0; i < history_.size(); ++i) {
      if (!history_.is_committed[i]) continue;
      const TransactionHistory::Interval& life = history_.intervals[i];
      const auto [lane, is_new] = lane_of.try_emplace(life.process, 0);
      if (is_new) {
        const auto free = std::find_if(free_from.begin(), free_from.end(), [&](std::int64_t from) {
          return limits_.level.has_real_time && from < life.begin;
        });
        lane->second = static_cast<std::uint32_t>(free - free_from.begin());
        if (free == free_from.end()) free_from.push_back(0);
        free_from[lane->second] = Operation::never;
      }
      lanes_[i] = lane->second;
      if (--left[life.process] == 0) free_from[lane->second] = life.end;
    }
  }

  std::vector<EventReach::Source> sources_of(const EventGraph& events) const {
    std::vector<EventReach::Source> sources;
    for (const std::vector<std::uint32_t>& versions : keys_) {
      for (const std::uint32_t version : versions) {
        const std::uint32_t writer = writer_of(version);
        sources.push_back({events.snapshot_of(writer), lanes_[writer]});
        sources.push_back({events.commit_of(writer), lanes_[writer]});
      }
    }
    std::sort(sources.begin(), sources.end());
    sources.erase(std::unique(sources.begin(), sources.end()), sources.end());
    return sources;
  }

  bool must_precede(std::uint32_t earlier, std::uint32_t later, const EventGraph& events,
                    const EventReach& reach) const {
    const std::uint32_t first = writer_of(earlier), second = writer_of(later);
    if (!limits_.is_one_round && reach.reaches(events.write_of(first), events.commit_of(second))) {
      return true;
    }
    const auto readers = readers_.of(later);
    return std::any_of(readers.begin(), readers.end(), [&](std::uint32_t reader) {
      return reader != first && reach.reaches(events.commit_of(first), events.snapshot_of(reader));
    });
  }

  // Whether somebody read a key as nobody had written it, after seeing that it was.
  bool misses_a_cause(const EventGraph& events, const EventReach& reach) const {
    return std::any_of(keys_.begin(), keys_.end(), [&](const std::vector<std::uint32_t>& versions) {
      const std::uint32_t key = history_.versions[versions.front()].key;
      const auto readers = readers_.of(static_cast<std::uint32_t>(history_.versions.size()) + key);
      return std::any_of(readers.begin(), readers.end(), [&](std::uint32_t reader) {
        return std::any_of(versions.begin(), versions.end(), [&](std::uint32_t version) {
          const std::uint32_t writer = writer_of(version);
          return writer != reader &&
                 reach.reaches(events.commit_of(writer), events.snapshot_of(reader));
        });
      });
    });
  }

  // The pairs from which the others follow. `versions` stand as their writers do in the order of
  // events, so that nearly all pairs are known to be as they stand.
  void look_at(const std::vector<std::uint32_t>& versions, const EventGraph& events,
               const EventReach& reach, std::vector<VersionPair>& open) {
    const std::size_t count = versions.size();
    spend(count * (count / 64 + 1));
    if (steps_ == 0) return;
    AfterTable after(count);
    for (std::size_t a = count; a-- > 0;) {
      for (std::size_t b = a + 1; b < count; ++b) {
        if (after.has(a, b)) continue;
        spend(1);
        const bool stays = must_precede(versions[a], versions[b], events, reach);
        // Nothing else reveals a contradiction in what was only seen.
        const bool turns = (!stays || limits_.is_one_round) &&
                           must_precede(versions[b], versions[a], events, reach);
        if (stays) after.add(a, b);
        if (stays) found_.push_back({versions[a], versions[b]});
        if (turns) found_.push_back({versions[b], versions[a]});
        if (!stays && !turns) open.push_back({versions[a], versions[b]});
      }
    }
  }

  const TransactionHistory& history_;
  const VersionReaders& readers_;
  const InferenceLimits& limits_;
  std::uint64_t& steps_;
  std::vector<std::vector<std::uint32_t>> keys_;
  std::vector<std::uint32_t> lanes_;  // of a transaction
  std::vector<VersionPair> found_;
};

struct OuterRead {
  std::uint32_t key;
  std::uint32_t version;
  std::uint32_t writer;
  std::uint32_t order;  // in the transaction; the same for all reads of one query
  bool is_unmatched;
};

class ViewScan {
 public:
  ViewScan(const TransactionHistory& history, const ViewRule& rule)
      : history_(history),
        rule_(rule),
        effects_(transaction_effects(history, nullptr)),
        written_keys_(history.size()),
        own_writes_(rule.has_sessions ? history.keys.size() : 0) {
    for (std::uint32_t i = 0; i < history.size(); ++i) {
      for (const KeyVersion& write : effects_.writes_of(i)) written_keys_[i] |= bit_of(write.key);
      const auto begin = effects_.writes.begin() + effects_.writes_begin[i];
      const auto end = effects_.writes.begin() + effects_.writes_begin[i + 1];
      std::sort(begin, end, [](const KeyVersion& a, const KeyVersion& b) { return a.key < b.key; });
    }
  }

  std::optional<std::vector<VersionPair>> scan() {
    for (const std::uint32_t i : in_order_of_sessions()) {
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
  struct OwnWrite {
    ProcessId process = 0;
    std::uint32_t version = TransactionHistory::none;
  };

  static std::uint64_t bit_of(std::uint32_t key) { return std::uint64_t{1} << (key % 64); }

  // One session after the other, if the rule is about sessions.
  std::vector<std::uint32_t> in_order_of_sessions() const {
    std::vector<std::uint32_t> order(history_.size());
    std::iota(order.begin(), order.end(), 0U);
    const auto process_of = [&](std::uint32_t i) { return history_.intervals[i].process; };
    if (rule_.has_sessions && !std::ranges::is_sorted(order, {}, process_of)) {
      std::ranges::stable_sort(order, {}, process_of);
    }
    return order;
  }

  [[gnu::flatten]] void collect_reads(std::uint32_t transaction) {
    reads_.clear();
    has_unmatched_ = false;
    std::uint32_t order = 0;
    for (const TransactionHistory::Access& access : history_.accesses_of(transaction)) {
      history_.prefetch_after(access);
      if (!access.continues_query) ++order;
      if (access.is_write || access.version == TransactionHistory::none) continue;
      has_unmatched_ = has_unmatched_ || access.is_unmatched;
      const bool is_initial = access.version == TransactionHistory::initial;
      const std::uint32_t writer =
          is_initial ? access.version : history_.versions[access.version].writer;
      const bool counts = is_initial || (writer < history_.size() &&
                                         history_.is_committed[writer] && writer != transaction);
      if (counts)
        reads_.push_back({access.key, access.version, writer, order, access.is_unmatched});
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
    std::uint64_t other_keys = 0;
    for (const OuterRead& read : reads_) {
      other_keys |= read.writer == seen.writer ? 0 : bit_of(read.key);
    }
    if ((written_keys_[seen.writer] & other_keys) == 0) return;
    const auto writes = effects_.writes_of(seen.writer);
    // A transaction that reads two values of one key breaks read atomic anyhow.
    const bool wrote_no_other = find_write(writes, seen.key) != nullptr && writes.size() == 1;
    if (wrote_no_other && !rule_.only_afterwards && !has_unmatched_) return;
    for (const OuterRead& read : reads_) {
      // A row that a query missed before is a phantom, which the views allow.
      const bool only_afterwards = rule_.only_afterwards || read.is_unmatched;
      if (read.writer == seen.writer || (only_afterwards && read.order <= seen.order)) continue;
      const KeyVersion* write = find_write(writes, read.key);
      if (write == nullptr) continue;
      must_precede(write->version, read.version);
    }
  }

  // The client's last earlier write to each key is enough: its order counts anyhow.
  void look_at_session(std::uint32_t transaction) {
    const ProcessId process = history_.intervals[transaction].process;
    for (const OuterRead& read : reads_) {
      const OwnWrite& own = own_writes_[read.key];
      if (own.process == process && own.version != TransactionHistory::none) {
        must_precede(own.version, read.version);
      }
    }
    for (const KeyVersion& write : effects_.writes_of(transaction)) {
      own_writes_[write.key] = {process, write.version};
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
  std::vector<OuterRead> reads_;             // of the transaction that is looked at
  std::vector<std::uint64_t> written_keys_;  // for each transaction, a bit for each key it wrote
  std::vector<OwnWrite> own_writes_;         // for each key, the last write that was looked at
  std::vector<VersionPair> pairs_;
  bool has_unmatched_ = false;  // among `reads_`
  bool has_missed_first_ = false;
};

}  // namespace

InferredOrder infer_order(const TransactionHistory& history, const VersionReaders& readers,
                          const std::vector<VersionPair>& known, const InferenceLimits& limits,
                          std::uint64_t& steps) {
  return PairInference(history, readers, limits, steps).infer(known);
}

InferredOrder infer_causal_order(const TransactionHistory& history, std::size_t max_bytes,
                                 std::uint64_t& steps, bool has_sessions) {
  const VersionReaders readers(history, transaction_effects(history, nullptr));
  const ForbiddenCycles limits{CycleRule::causes, has_sessions, false};
  return infer_order(history, readers, {}, {limits, true, max_bytes}, steps);
}

std::optional<std::vector<VersionPair>> atomic_visibility_order(const TransactionHistory& history,
                                                                const ViewRule& rule) {
  return ViewScan(history, rule).scan();
}

}  // namespace faultrig
