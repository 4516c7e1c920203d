#include "checkers/transactions/plain_anomalies.hpp"

#include <algorithm>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "checkers/transactions/access_text.hpp"

namespace faultrig {
namespace {

using Access = TransactionHistory::Access;
using Version = TransactionHistory::Version;
constexpr std::uint32_t unseen = TransactionHistory::none;
constexpr std::uint32_t at_start = TransactionHistory::initial;

bool is_unwritten(const TransactionHistory& history, const Version& version) {
  return version.writer == unseen && !version.is_ambiguous && !history.has_unknown_writes;
}

bool is_aborted(const TransactionHistory& history, const Version& version) {
  return version.writer < history.size() && !history.is_committed[version.writer] &&
         history.has_failed(version.writer) && !version.is_ambiguous;
}

// The first element of each list that should not be there.
struct BadElement {
  PlainAnomaly anomaly = PlainAnomaly::aborted_read;
  std::uint32_t place = unseen;
  std::uint32_t version = unseen;
};

class ReadScan {
 public:
  ReadScan(const TransactionHistory& history, PlainFindings& findings)
      : history_(history),
        findings_(findings),
        bad_(history.keys.size()),
        own_(history.keys.size()),
        own_of_(history.keys.size(), unseen),
        first_(history.keys.size()),
        first_of_(history.keys.size(), unseen),
        length_(history.keys.size()),
        length_of_(history.keys.size(), unseen),
        aborted_of_(history.keys.size(), unseen) {
    for (std::uint32_t key = 0; key < history.keys.size(); ++key) scan_order(key);
    for (std::uint32_t i = 0; i < history.size(); ++i) {
      if (history.is_committed[i]) scan(i);  // of unknown ones there are only writes
    }
    if (history.has_unknown_writes) return;
    for (const TransactionHistory::ListWithoutInitial& list : history.lists_without_initial) {
      const std::uint32_t key = history.versions[list.version].key;
      findings.add({PlainAnomaly::unwritten_read, key, list.version, list.transaction});
    }
  }

 private:
  void scan_order(std::uint32_t key) {
    const TransactionHistory::Key& known = history_.keys[key];
    if (!history_.has_order(key)) {
      findings_.add(
          {PlainAnomaly::incompatible_order, key, unseen, known.one_reader, known.other_reader});
      return;  // dirty_writes.hpp looks at each of them
    }
    const auto order = history_.order_of(key);
    for (std::uint32_t place = 0; place < order.size(); ++place) {
      const Version& version = history_.versions[order[place]];
      if (bad_[key].anomaly == PlainAnomaly::aborted_read && bad_[key].place < place) {
        add_dirty_update(key, bad_[key].version, version.writer, known.longest_reader);
      }
      if (version.position != place && !version.is_ambiguous) {
        findings_.add({PlainAnomaly::duplicate_elements, key, order[place], known.longest_reader});
      }
      if (bad_[key].place != unseen || !history_.has_order(key)) continue;
      if (is_unwritten(history_, version)) {
        bad_[key] = {PlainAnomaly::unwritten_read, place, order[place]};
      } else if (is_aborted(history_, version)) {
        bad_[key] = {PlainAnomaly::aborted_read, place, order[place]};
      }
    }
  }

  void scan(std::uint32_t transaction) {
    for (const Access& access : history_.accesses_of(transaction)) {
      history_.prefetch_after(access);
      if (access.is_write) {
        if (own_of_[access.key] == transaction) compare_own(transaction, access);
        if (aborted_of_[access.key] == transaction) {
          add_dirty_update(access.key, first_[access.key], transaction, unseen);
        }
        own_of_[access.key] = transaction;
        own_[access.key] = access.version;
        ++length_[access.key];
      } else if (access.version != unseen) {
        scan_read(transaction, access);
      }
    }
  }

  void add_dirty_update(std::uint32_t key, std::uint32_t aborted, std::uint32_t writer,
                        std::uint32_t witness) {
    if (aborted >= at_start || writer >= history_.size() || !history_.is_committed[writer]) return;
    findings_.add({PlainAnomaly::dirty_update, key, aborted, writer,
                   history_.versions[aborted].writer, witness});
  }

  // A list that has an append has those before it, in their order.
  void compare_own(std::uint32_t writer, const Access& write) {
    const Version& before = history_.versions[own_[write.key]];
    const Version& after = history_.versions[write.version];
    const bool is_known = history_.kind == TransactionHistory::Kind::lists &&
                          history_.has_order(write.key) && !before.is_ambiguous &&
                          !after.is_ambiguous && after.position != unseen;
    if (!is_known || before.position < after.position) return;
    findings_.add({PlainAnomaly::torn_writes, write.key, own_[write.key],
                   history_.keys[write.key].longest_reader, writer});
  }

  void add(PlainAnomaly anomaly, std::uint32_t reader, const Access& read, std::uint32_t version) {
    const std::uint32_t writer = version < at_start ? history_.versions[version].writer : unseen;
    findings_.add({anomaly, read.key, version, reader, writer});
  }

  // After its own write a transaction reads that; else twice the same.
  void scan_read(std::uint32_t reader, const Access& read) {
    const BadElement& bad = bad_[read.key];
    if (bad.place != unseen && read.length > bad.place) {
      add(bad.anomaly, reader, read, bad.version);
    }
    compare_length(reader, read);
    const bool is_own = own_of_[read.key] == reader;
    const bool is_again = !is_own && first_of_[read.key] == reader;
    // What a predicate did not match may change within a transaction: a phantom, which is a cycle.
    const std::uint32_t expected = read.is_unmatched ? unseen
                                   : is_own          ? own_[read.key]
                                   : is_again        ? first_[read.key]
                                                     : unseen;
    if (expected == read.version) return;
    if (expected == at_start || (expected != unseen && !history_.versions[expected].is_ambiguous)) {
      add(PlainAnomaly::internal, reader, read, is_own ? expected : read.version);
    }
    if (!is_own && !is_again && !read.is_unmatched) {
      first_of_[read.key] = reader;
      first_[read.key] = read.version;
    }
    if (read.version == at_start) return;
    const Version& version = history_.versions[read.version];
    if (version.is_ambiguous || version.writer == at_start) return;
    if (version.writer == reader) {
      if (is_written_later(reader, read))
        add(PlainAnomaly::future_read, reader, read, read.version);
      return;
    }
    const bool is_told = read.length > 0 && history_.has_order(read.key);  // by the list's order
    if (read.length == 0 && is_unwritten(history_, version)) {
      return add(PlainAnomaly::unwritten_read, reader, read, read.version);
    }
    if (!is_told && is_aborted(history_, version)) {
      if (!read.is_unmatched) aborted_of_[read.key] = reader;
      return add(PlainAnomaly::aborted_read, reader, read, read.version);
    }
    const bool is_committed =
        version.writer < history_.size() && history_.is_committed[version.writer];
    if (is_committed && !version.is_last) {
      add(PlainAnomaly::intermediate_read, reader, read, read.version);
    }
  }

  // Between two reads of a list only what the transaction appends itself is added to it.
  void compare_length(std::uint32_t reader, const Access& read) {
    if (history_.kind != TransactionHistory::Kind::lists || !history_.has_order(read.key)) return;
    const bool is_again = length_of_[read.key] == reader;
    const bool is_own = own_of_[read.key] == reader && own_[read.key] == read.version;
    if (is_again && is_own && length_[read.key] != read.length) {
      add(PlainAnomaly::internal, reader, read, read.version);
    }
    length_of_[read.key] = reader;
    length_[read.key] = read.length;
  }

  bool is_written_later(std::uint32_t reader, const Access& read) const {
    const Access* const end = history_.accesses.data() + history_.accesses_begin[reader + 1];
    return std::any_of(&read, end, [&](const Access& access) {
      return access.is_write && access.version == read.version;
    });
  }

  const TransactionHistory& history_;
  PlainFindings& findings_;
  std::vector<BadElement> bad_;        // of a key
  std::vector<std::uint32_t> own_;     // of a key: the last version that `own_of_` wrote
  std::vector<std::uint32_t> own_of_;  // of a key: the transaction that wrote it last in this scan
  std::vector<std::uint32_t> first_, first_of_;    // the same of the first read
  std::vector<std::uint32_t> length_, length_of_;  // of a list, for who read it last
  std::vector<std::uint32_t> aborted_of_;  // of a key: who read last what a failed one wrote
};

using transaction_numbers::none;
constexpr std::uint32_t before_first = TransactionHistory::initial;

// What a transaction read before it wrote the key itself.
struct OutsideRead {
  Access access;
  bool is_updated;  // it wrote the key after that
};

bool has_known_result(const TransactionHistory& history, const Access& access) {
  return !access.is_write && access.version != none && history.has_order(access.key);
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
  void add(std::uint32_t order, std::uint32_t shown, bool is_unmatched) {
    if (!is_unmatched) fewest_of_items_ = std::min(fewest_of_items_, shown);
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
  // Whether any read does not. A row that a query missed before is a phantom, and does not count.
  bool misses(std::uint32_t position) const { return fewest_of_items_ <= position; }

 private:
  std::uint32_t fewest_of_items_ = none;
  std::vector<std::uint32_t> orders_;
  std::vector<std::uint32_t> fewest_;
};

// Finds anomalies between two transactions: what one saw of the other, and what both did to one
// key.
class PairScan {
 public:
  PairScan(const TransactionHistory& history, PlainFindings& findings)
      : history_(history), findings_(findings), seen_by_(history.size(), none) {}

  void scan(std::uint32_t transaction) {
    std::unordered_set<std::uint32_t> keys;
    for (const OutsideRead& read : outside_reads(history_, transaction)) {
      if (read.access.is_unmatched) continue;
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
      if (!read.continues_query) ++order;
      if (!has_known_result(history_, read)) continue;
      // All that is known of a register's order is that the initial version comes first.
      const bool shows_all = !are_lists && read.version != before_first;
      reads_of[read.key].add(order, shows_all ? none : read.length, read.is_unmatched);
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
      if (!is_later && !reads->second.misses(place)) continue;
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
    auto& written = written_by_[history_.intervals[transaction].process];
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

std::string_view to_string(PlainAnomaly anomaly) {
  switch (anomaly) {
    case PlainAnomaly::unwritten_read:
      return "unwritten-read";
    case PlainAnomaly::duplicate_elements:
      return "duplicate-elements";
    case PlainAnomaly::torn_writes:
      return "torn-writes";
    case PlainAnomaly::incompatible_order:
      return "incompatible-order";
    case PlainAnomaly::aborted_read:
      return "G1a";
    case PlainAnomaly::intermediate_read:
      return "G1b";
    case PlainAnomaly::cyclic_versions:
      return "cyclic-versions";
    case PlainAnomaly::dirty_update:
      return "dirty-update";
    case PlainAnomaly::future_read:
      return "future-read";
    case PlainAnomaly::internal:
      return "internal";
    case PlainAnomaly::predicate_miss:
      return "predicate-read-miss";
    case PlainAnomaly::predicate_mismatch:
      return "predicate-mismatch";
    case PlainAnomaly::lost_update:
      return "lost-update";
    case PlainAnomaly::vanished:
      return "observed-transaction-vanishes";
    case PlainAnomaly::fractured_read:
      return "fractured-read";
    case PlainAnomaly::forgotten_write:
      return "session-write-missed";
  }
  return "?";
}

IsolationLevel weakest_forbidding_level(PlainAnomaly anomaly) {
  switch (anomaly) {
    case PlainAnomaly::unwritten_read:
    case PlainAnomaly::cyclic_versions:
    case PlainAnomaly::duplicate_elements:
    case PlainAnomaly::torn_writes:
    case PlainAnomaly::predicate_mismatch:
      return IsolationLevel::read_uncommitted;
    case PlainAnomaly::incompatible_order:
    case PlainAnomaly::aborted_read:
    case PlainAnomaly::intermediate_read:
    case PlainAnomaly::dirty_update:
    case PlainAnomaly::future_read:
    case PlainAnomaly::predicate_miss:
      return IsolationLevel::read_committed;
    case PlainAnomaly::lost_update:
      return IsolationLevel::cursor_stability;
    case PlainAnomaly::vanished:
      return IsolationLevel::monotonic_atomic_view;
    case PlainAnomaly::fractured_read:
    case PlainAnomaly::internal:
      return IsolationLevel::read_atomic;
    case PlainAnomaly::forgotten_write:
      return IsolationLevel::strong_session_read_atomic;
  }
  return IsolationLevel::read_uncommitted;
}

void PlainFindings::add(const PlainFinding& finding) {
  const auto place = std::lower_bound(
      first.begin(), first.end(), finding,
      [](const PlainFinding& a, const PlainFinding& b) { return a.anomaly < b.anomaly; });
  const auto index = place - first.begin();
  if (place != first.end() && place->anomaly == finding.anomaly) {
    ++counts[static_cast<std::size_t>(index)];
    return;
  }
  first.insert(place, finding);
  counts.insert(counts.begin() + index, 1);
}

bool forbids_any_finding(const PlainFindings& findings, IsolationLevel level) {
  return std::any_of(findings.first.begin(), findings.first.end(), [&](const auto& finding) {
    return implies(level, weakest_forbidding_level(finding.anomaly));
  });
}

void find_in_assumptions(const TransactionHistory& history,
                         const std::vector<std::uint32_t>& contradictions,
                         PlainFindings& findings) {
  for (const std::uint32_t version : contradictions) {
    const TransactionHistory::Version& known = history.versions[version];
    const std::uint32_t writer = known.writer < history.size() ? known.writer : 0;
    findings.add({PlainAnomaly::cyclic_versions, known.key, version, writer});
  }
  if (history.misses.empty()) return;
  std::unordered_map<Value, std::uint32_t> keys;
  for (std::uint32_t key = 0; key < history.keys.size(); ++key) {
    keys.emplace(canonical_key(*history.keys[key].name), key);
  }
  for (const TransactionHistory::QueryError& miss : history.misses) {
    using MissKind = TransactionHistory::QueryError::Kind;
    const auto key = keys.find(miss.key);
    if (key == keys.end()) continue;
    const PlainAnomaly anomaly = miss.kind == MissKind::known_row ? PlainAnomaly::internal
                                 : miss.kind == MissKind::mismatch
                                     ? PlainAnomaly::predicate_mismatch
                                     : PlainAnomaly::predicate_miss;
    findings.add({anomaly, key->second, TransactionHistory::none, miss.transaction});
  }
}

[[gnu::flatten]] void find_read_anomalies(const TransactionHistory& history,
                                          PlainFindings& findings) {
  ReadScan(history, findings);
}

void find_pairwise_anomalies(const TransactionHistory& history,
                             const std::vector<std::uint32_t>& suspects, PlainFindings& findings) {
  PairScan scan(history, findings);
  SessionScan sessions(history, findings);
  for (const std::uint32_t transaction : suspects) {
    if (!history.is_committed[transaction]) continue;
    scan.scan(transaction);
    sessions.scan(transaction);
  }
}

}  // namespace faultrig
