#include "checkers/transactions/absent_rows.hpp"

#include <algorithm>
#include <deque>
#include <map>
#include <tuple>
#include <utility>

#include "checkers/transactions/access_text.hpp"
#include "checkers/transactions/dependency_graph.hpp"
#include "checkers/transactions/event_graph.hpp"
#include "checkers/transactions/order_search.hpp"

namespace faultrig {
namespace {

using transaction_numbers::none;
constexpr std::uint32_t unborn = TransactionHistory::initial;

// Whether another transaction may read the version at read committed.
bool is_readable(const TransactionHistory& history, std::uint32_t version) {
  const TransactionHistory::Version& known = history.versions[version];
  return known.writer < history.size() && !known.is_ambiguous && known.is_last &&
         !history.has_failed(known.writer);
}

class AbsenceResolver {
 public:
  AbsenceResolver(TransactionHistory& history, bool starts_as_nil)
      : history_(history), starts_as_nil_(starts_as_nil), versions_(history.keys.size()) {
    for (std::uint32_t version = 0; version < history.versions.size(); ++version) {
      versions_[history.versions[version].key].push_back(version);
    }
  }

  void resolve(const PlainQuery& query) {
    const std::uint32_t reader = query.transaction, first = history_.accesses_begin[reader];
    // Otherwise a step was not understood, and there is a complaint about it.
    const std::size_t steps = history_.plain_operations[reader].input.as_list().size();
    if (history_.accesses_of(reader).size() != steps) return;
    for (std::uint32_t step = query.begin; step < query.end; ++step) {
      TransactionHistory::Access& access = history_.accesses[first + step];
      access.continues_query = step > query.begin;
      if (!access.is_unmatched) continue;
      access.is_unmatched = !query.is_by_key;
      resolve_row(query, first + step);
    }
  }

 private:
  // The versions of a key that a predicate does not match.
  struct Unmatched {
    std::uint32_t group;         // those that may be read; index into `equal_versions`
    std::uint32_t dirty = none;  // one that is aborted or intermediate
  };

  // What an `init` wrote was there for every transaction that began after it.
  bool may_be_unborn(std::uint32_t key, std::uint32_t reader) const {
    const auto first = history_.order_of(key);
    if (first.empty()) return true;
    const Operation& init = history_.operations[history_.versions[first.front()].writer];
    return history_.operations[reader].invoked_at < init.completed_at;
  }

  Unmatched unmatched(std::uint32_t key, const RowPredicate& predicate, bool has_unborn) {
    const auto [known, is_new] = unmatched_.try_emplace(
        std::tuple(key, has_unborn, predicate.kind, predicate.modulus, predicate.operand),
        Unmatched{static_cast<std::uint32_t>(history_.equal_versions.size())});
    if (!is_new) return known->second;
    std::vector<std::uint32_t>& group = history_.equal_versions.emplace_back();
    for (const std::uint32_t version : versions_[key]) {
      const TransactionHistory::Version& row = history_.versions[version];
      if (predicate.matches(*row.value)) {
        has_unborn = has_unborn && row.writer != TransactionHistory::initial;
      } else if (is_readable(history_, version)) {
        group.push_back(version);
      } else if (row.writer < history_.size()) {
        known->second.dirty = version;
      }
    }
    if (has_unborn) group.insert(group.begin(), unborn);
    return known->second;
  }

  void resolve_row(const PlainQuery& query, std::uint32_t access) {
    const std::uint32_t reader = query.transaction, key = history_.accesses[access].key;
    const auto [group, dirty] = unmatched(key, query.predicate, may_be_unborn(key, reader));
    const std::vector<std::uint32_t>& versions = history_.equal_versions[group];
    if (!starts_as_nil_ && !versions.empty() && versions.front() == unborn) return;
    // The reader has at most one version among them, and writes it after this read.
    const auto is_own = [&](std::uint32_t version) {
      return version != unborn && history_.versions[version].writer == reader;
    };
    if (versions.size() == 1) return choose_version(history_, access, versions[0]);
    if (versions.size() == 2 && (is_own(versions[0]) || is_own(versions[1]))) {
      return choose_version(history_, access, versions[is_own(versions[0]) ? 1 : 0]);
    }
    if (history_.has_unknown_writes) {
      history_.complain(reader, "it did not find key " + shown_value(*history_.keys[key].name) +
                                    ", and the history does not show all writes");
    } else if (!versions.empty()) {
      history_.open_reads.push_back({reader, access, group, true});
    } else if (dirty != none) {
      choose_version(history_, access, dirty);
    } else {
      history_.misses.push_back({reader, canonical_key(*history_.keys[key].name)});
    }
  }

  TransactionHistory& history_;
  const bool starts_as_nil_;
  std::vector<std::vector<std::uint32_t>> versions_;  // by key
  std::map<std::tuple<std::uint32_t, bool, RowPredicate::Kind, std::int64_t, Value>, Unmatched>
      unmatched_;
};

// Presumes that the versions of a key were written in the order in which their writers ended, and
// ranks the candidates of each read by real time. Reads that overlap the writes need more: the
// certain dependencies at a few levels serve as guides, and a choice should close no cycle in them.
class AbsenceGuesser {
 public:
  AbsenceGuesser(const TransactionHistory& history, std::uint64_t& steps)
      : history_(history),
        steps_(steps),
        orders_(history.keys.size()),
        ranks_(history.versions.size(), 0),
        candidates_(history.open_reads.size()),
        guesses_(history.open_reads.size(), none) {}

  std::vector<std::uint32_t> guess(IsolationLevel level) {
    presume_orders();
    rank_candidates();
    add_guides(level);
    // Each forced choice may force others, and few are left after some rounds.
    constexpr int max_rounds = 4;
    for (int round = 0; round < max_rounds && choose_all(true); ++round) {
    }
    choose_all(false);
    return std::move(guesses_);
  }

 private:
  struct Guide {
    explicit Guide(EventGraph graph, std::span<const std::uint32_t> sorted)
        : events(std::move(graph)), order(events, sorted) {}

    EventGraph events;
    IncrementalTopologicalOrder order;
  };

  std::uint32_t writer_of(std::uint32_t version) const { return history_.versions[version].writer; }
  std::uint32_t rank_of(std::uint32_t version) const {
    return version == unborn ? 0 : ranks_[version];
  }
  bool is_delete(std::uint32_t version) const {
    return *history_.versions[version].value == deleted_row();
  }
  bool precedes(std::uint32_t first, std::uint32_t second) const {
    return history_.intervals[first].end < history_.intervals[second].begin;
  }

  void presume_orders() {
    for (std::uint32_t version = 0; version < history_.versions.size(); ++version) {
      if (is_readable(history_, version))
        orders_[history_.versions[version].key].push_back(version);
    }
    for (std::vector<std::uint32_t>& order : orders_) {
      std::ranges::sort(order, {}, [&](std::uint32_t version) {
        const TransactionHistory::Interval& life = history_.intervals[writer_of(version)];
        return std::pair(history_.versions[version].position,
                         life.end == Operation::never ? life.begin : life.end);
      });
      // A delete needs a row, so it follows an insert that it overlaps.
      for (std::size_t i = 0; i + 1 < order.size(); ++i) {
        const bool lacks_row = is_delete(order[i]) && (i == 0 || is_delete(order[i - 1]));
        if (lacks_row && !precedes(writer_of(order[i]), writer_of(order[i + 1]))) {
          std::swap(order[i], order[i + 1]);
        }
      }
      for (std::uint32_t i = 0; i < order.size(); ++i) ranks_[order[i]] = i + 1;
    }
  }

  void rank_candidates() {
    std::vector<std::uint32_t> seen_by(history_.size(), none);  // by writer
    const auto see = [&](std::uint32_t reader, std::uint32_t version) {
      if (version < unborn && writer_of(version) < history_.size()) {
        seen_by[writer_of(version)] = reader;
      }
    };
    std::uint32_t next = 0;  // access; the absent rows are in the order of their accesses
    for (std::size_t i = 0; i < history_.open_reads.size() && steps_ > 0; ++i) {
      const TransactionHistory::OpenRead& read = history_.open_reads[i];
      if (!read.is_absence) continue;
      const std::uint32_t reader = read.transaction;
      for (next = std::max(next, history_.accesses_begin[reader]); next < read.access; ++next) {
        see(reader, history_.accesses[next].version);
      }
      const std::vector<std::uint32_t>& order = orders_[history_.accesses[read.access].key];
      steps_ -= std::min<std::uint64_t>(steps_, order.size());
      std::uint32_t oldest = 0;  // the reader must know of the version with this rank
      for (const std::uint32_t version : order) {
        const std::uint32_t writer = writer_of(version);
        if (writer == reader) continue;
        if (seen_by[writer] == reader || precedes(writer, reader)) oldest = ranks_[version];
      }
      candidates_[i] = history_.equal_versions[read.candidates];
      std::ranges::sort(candidates_[i], {}, [&](std::uint32_t version) {
        const bool is_own = version != unborn && writer_of(version) == reader;
        const bool is_future = version != unborn && precedes(reader, writer_of(version));
        const std::uint32_t rank = rank_of(version);
        return std::tuple(is_own, is_future, rank < oldest,
                          rank < oldest ? oldest - rank : rank - oldest);
      });
      // A guide can tell only a few of them apart at a fair cost.
      constexpr std::size_t max_candidates = 8;
      if (candidates_[i].size() > max_candidates) {
        candidates_[i].resize(max_candidates);
        candidates_[i].shrink_to_fit();
      }
      see(reader, candidates_[i].front());
    }
  }

  // The level itself matters most. Stronger ones follow, since most databases keep more than they
  // are checked against, and an order is found sooner at a stronger level.
  void add_guides(IsolationLevel level) {
    const CycleRule rule = forbidden_cycles_of(level).rule;
    if (rule == CycleRule::writes ||
        (rule == CycleRule::dependencies && !is_atomic_view_level(level)))
      return;
    const DependencyGraph graph = presumed_graph();
    const auto add = [&](IsolationLevel guide) {
      EventGraph events(graph, forbidden_cycles_of(guide));
      const std::vector<std::uint32_t> sorted = EventReach::sorted(events);
      if (sorted.size() < events.size()) return false;
      guides_.emplace_back(std::move(events), sorted);
      return true;
    };
    if (rule == CycleRule::any || rule == CycleRule::nonadjacent_rw ||
        rule == CycleRule::after_read) {
      add(level);
    }
    for (const IsolationLevel snapshot :
         {IsolationLevel::strong_snapshot_isolation,
          IsolationLevel::strong_session_snapshot_isolation, IsolationLevel::snapshot_isolation}) {
      if (implies(level, snapshot) || add(snapshot)) break;
    }
    if (level != IsolationLevel::strict_serializable) add(IsolationLevel::strict_serializable);
  }

  DependencyGraph presumed_graph() {
    TransactionHistory presumed = history_;
    for (const std::vector<std::uint32_t>& versions : candidates_) {
      if (versions.empty() || versions.front() == unborn) continue;
      presumed.is_committed[writer_of(versions.front())] = true;
    }
    std::vector<VersionPair> pairs;
    for (const std::vector<std::uint32_t>& order : orders_) {
      std::uint32_t before = none;
      for (const std::uint32_t version : order) {
        if (!presumed.is_committed[writer_of(version)]) continue;
        if (before != none &&
            (is_delete(version) || precedes(writer_of(before), writer_of(version)))) {
          pairs.push_back({before, version});
        }
        before = version;
      }
    }
    std::sort(pairs.begin(), pairs.end());
    is_committed_ = presumed.is_committed;
    return dependency_graph(presumed, {true, true, {}, pairs});
  }

  // Puts the reader between the writers of this version and of the next one.
  bool place(Guide& guide, const TransactionHistory::OpenRead& read, std::uint32_t version) {
    const std::uint32_t snapshot = guide.events.snapshot_of(read.transaction);
    const auto add = [&](std::uint32_t from, std::uint32_t to) {
      return guide.order.add(from, to, 0, steps_);
    };
    if (version != unborn) {
      const std::uint32_t writer = writer_of(version);
      if (writer == read.transaction || !is_committed_[writer]) return false;
      if (!add(guide.events.commit_of(writer), snapshot)) return false;
    }
    const std::vector<std::uint32_t>& order = orders_[history_.accesses[read.access].key];
    const auto next = std::find_if(order.begin() + rank_of(version), order.end(),
                                   [&](auto later) { return is_committed_[writer_of(later)]; });
    return next == order.end() || writer_of(*next) == read.transaction ||
           add(snapshot, guide.events.commit_of(writer_of(*next)));
  }

  // How many guides accept the choice, up to the first that does not.
  std::size_t try_choice(const TransactionHistory::OpenRead& read, std::uint32_t version,
                         bool keeps) {
    std::size_t accepted = 0;
    for (Guide& guide : guides_) {
      if (steps_ == 0) break;
      const std::size_t before = guide.order.added();
      const bool fits = place(guide, read, version);
      if (!fits || !keeps) guide.order.undo_to(before);
      if (!fits) break;
      ++accepted;
    }
    return accepted;
  }

  // Returns whether it chose anything.
  bool choose_all(bool only_forced) {
    bool has_chosen = false;
    for (std::size_t i = 0; i < guesses_.size(); ++i) {
      if (guesses_[i] != none || candidates_[i].empty()) continue;
      const TransactionHistory::OpenRead& read = history_.open_reads[i];
      std::uint32_t best = candidates_[i].front();
      std::size_t max_accepted = 0;
      bool is_forced = false;
      for (const std::uint32_t version : candidates_[i]) {
        const std::size_t accepted = try_choice(read, version, false);
        if (accepted < max_accepted) continue;
        is_forced = accepted > max_accepted;
        if (is_forced) best = version;
        max_accepted = accepted;
      }
      if (only_forced && !is_forced) continue;
      try_choice(read, best, true);
      guesses_[i] = best;
      has_chosen = true;
    }
    return has_chosen;
  }

  const TransactionHistory& history_;
  std::uint64_t& steps_;
  std::vector<std::vector<std::uint32_t>> orders_;      // by key: its readable versions
  std::vector<std::uint32_t> ranks_;                    // by version: its place in these, from 1
  std::vector<std::vector<std::uint32_t>> candidates_;  // by open read, the likeliest first
  std::vector<std::uint32_t> guesses_;                  // by open read
  std::vector<bool> is_committed_;                      // by transaction, as the guides presume
  std::deque<Guide> guides_;                            // a guide must not move
};

}  // namespace

void resolve_absent_rows(TransactionHistory& history, std::span<const PlainQuery> queries,
                         bool starts_as_nil) {
  AbsenceResolver resolver(history, starts_as_nil);
  for (const PlainQuery& query : queries) resolver.resolve(query);
}

std::vector<std::uint32_t> guess_absent_versions(const TransactionHistory& history,
                                                 IsolationLevel level, std::uint64_t& steps) {
  return AbsenceGuesser(history, steps).guess(level);
}

void choose_version(TransactionHistory& history, std::uint32_t access, std::uint32_t version) {
  history.accesses[access].version = version;
  if (version == unborn) return;
  const std::uint32_t writer = history.versions[version].writer;
  if (!history.has_failed(writer)) history.is_committed[writer] = true;
}

}  // namespace faultrig
