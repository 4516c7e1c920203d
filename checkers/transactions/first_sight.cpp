#include "checkers/transactions/first_sight.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstring>
#include <memory>
#include <span>
#include <unordered_map>
#include <utility>
#include <vector>

#include "checkers/history/compact/large_pages.hpp"
#include "checkers/transactions/dependency_graph.hpp"
#include "checkers/transactions/order_inference.hpp"
#include "checkers/transactions/plain_anomalies.hpp"
#include "checkers/transactions/serial_schedule.hpp"
#include "checkers/transactions/transaction_effects.hpp"

namespace faultrig {

// Returns true if register transactions are causally consistent: none reads a version when a later
// one is in its causal past (Biswas, Enea, OOPSLA 2019). Returns false if they are not, or the
// check needs more than `max_bytes`.
//
// Idea: a transaction's vector clock gives the last write of each session to a key that it reads,
// and these must precede the version that it read (Moldrup, Pavlogiannis, PLDI 2025). Causality
// holds if those constraints form no cycle with the causal order. Cost: the number of sessions for
// each transaction and each read; the former in memory too.
bool keeps_causality(const TransactionHistory& history, const TransactionEffects& effects,
                     std::size_t max_bytes);

namespace {

using transaction_numbers::none;

class CausalScan {
 public:
  CausalScan(const TransactionHistory& history, const TransactionEffects& effects)
      : history_(history),
        effects_(effects),
        session_of_(history.size(), none),
        place_(history.size(), 0),
        before_(history.size(), none) {
    std::unordered_map<ProcessId, std::uint32_t> number_of;
    std::vector<std::uint32_t> last;  // transaction of a session
    for (std::uint32_t i = 0; i < history.size(); ++i) {
      if (!history.is_committed[i]) continue;
      const auto [session, is_new] =
          number_of.try_emplace(history.intervals[i].process, last.size());
      if (is_new) last.push_back(none);
      session_of_[i] = session->second;
      before_[i] = std::exchange(last[session->second], i);
      place_[i] = before_[i] == none ? 1 : place_[before_[i]] + 1;
    }
    sessions_ = last.size();
  }

  std::size_t bytes() const { return history_.size() * sessions_ * sizeof(std::uint32_t); }

  bool holds() {
    later_begin_.assign(history_.size() + 1, 0);
    collect_writes();
    writer_of_.reserve(history_.versions.size());
    for (const auto& version : history_.versions) writer_of_.push_back(version.writer);
    seen_ = std::make_unique_for_overwrite<std::uint32_t[]>(history_.size() * sessions_);
    prefer_large_pages(seen_.get(), bytes());
    reserve_large(found_, 2 * effects_.reads.size());
    if (!visit_all([&](std::uint32_t one) { return look_at(one); })) return false;
    if (found_.empty()) return true;
    sort_missed();
    return visit_all([](std::uint32_t) { return true; });
  }

 private:
  struct Writer {
    std::uint32_t transaction, place;
  };
  // The writes of one session to one key.
  struct Writes {
    std::uint32_t session;
    std::uint32_t begin, end;  // in `writers_`
    std::uint32_t first_place, last_place;
  };
  struct Missed {
    std::uint32_t earlier, later;
  };

  // Whom a transaction comes after: the one before it, the writers of what it read, and what
  // `missed_` says. `none` for what nobody wrote.
  std::uint32_t cause(std::uint32_t one, std::uint32_t number) const {
    if (number == 0) return before_[one];
    const auto reads = effects_.reads_of(one);
    if (number <= reads.size()) return writer_of(reads[number - 1].version);
    return missed_[later_begin_[one] + number - reads.size() - 1].earlier;
  }
  std::size_t causes(std::uint32_t one) const {
    return 1 + effects_.reads_of(one).size() + later_begin_[one + 1] - later_begin_[one];
  }
  std::uint32_t writer_of(std::uint32_t version) const {
    return version < writer_of_.size() ? writer_of_[version] : none;
  }

  // Each transaction after its causes; false when they go round, or `visit` says so.
  template <typename Visit>
  bool visit_all(const Visit& visit) {
    enum class State : std::uint8_t { untouched, open, done };
    struct Step {
      std::uint32_t one, next;
    };
    std::vector<State> states(history_.size(), State::untouched);
    std::vector<Step> path;
    for (std::uint32_t root = 0; root < history_.size(); ++root) {
      if (!history_.is_committed[root] || states[root] == State::done) continue;
      path.push_back({root, 0});
      states[root] = State::open;
      while (!path.empty()) {
        auto& [one, next] = path.back();
        if (next == causes(one)) {
          states[one] = State::done;
          if (!visit(one)) return false;
          path.pop_back();
          continue;
        }
        const std::uint32_t by = cause(one, next++);
        if (by == none || states[by] == State::done) continue;
        if (states[by] == State::open) return false;
        states[by] = State::open;
        path.push_back({by, 0});
      }
    }
    return true;
  }

  // By key, then by session, as each session wrote them.
  void collect_writes() {
    const std::size_t keys = history_.keys.size();
    std::vector<std::uint32_t> begin(keys + 1, 0);
    for (const KeyVersion& write : effects_.writes) ++begin[write.key];
    std::uint32_t sum = 0;
    for (std::uint32_t& first : begin) first = sum += first;
    reserve_large(writers_, effects_.writes.size());
    writers_.resize(effects_.writes.size());
    reserve_large(writes_, effects_.writes.size());
    for (std::uint32_t i = history_.size(); i-- > 0;) {
      for (const KeyVersion& write : effects_.writes_of(i)) {
        writers_[--begin[write.key]] = {i, place_[i]};
      }
    }
    for (std::size_t key = 0; key < keys; ++key) {
      std::sort(writers_.begin() + begin[key], writers_.begin() + begin[key + 1],
                [&](const Writer& a, const Writer& b) {
                  return std::pair(session_of_[a.transaction], a.place) <
                         std::pair(session_of_[b.transaction], b.place);
                });
      writes_begin_.push_back(static_cast<std::uint32_t>(writes_.size()));
      for (std::uint32_t i = begin[key]; i < begin[key + 1]; ++i) {
        const std::uint32_t session = session_of_[writers_[i].transaction];
        const bool is_first = i == begin[key] || writes_.back().session != session;
        if (is_first) writes_.push_back({session, i, i, writers_[i].place, 0});
        writes_.back().last_place = writers_[i].place;
        ++writes_.back().end;
      }
    }
    writes_begin_.push_back(static_cast<std::uint32_t>(writes_.size()));
  }

  std::uint32_t* seen_by(std::uint32_t one) const { return seen_.get() + one * sessions_; }

  // It works in blocks, for which the compiler uses vector instructions.
  void learn(std::uint32_t* seen, const std::uint32_t* known) const {
    constexpr std::size_t block = 4;
    const std::size_t sessions = sessions_;
    std::size_t at = 0;
    for (; at + block <= sessions; at += block) {
      std::array<std::uint32_t, block> most{};
      for (std::size_t i = 0; i < block; ++i) most[i] = std::max(seen[at + i], known[at + i]);
      std::memcpy(seen + at, most.data(), sizeof most);
    }
    for (; at < sessions; ++at) seen[at] = std::max(seen[at], known[at]);
  }

  // Starts to fetch what `look_at` needs for a read, which lies all over the memory.
  [[gnu::always_inline]] void prefetch_for(const KeyVersion& read) const {
    const std::uint32_t first = writes_begin_[read.key], end = writes_begin_[read.key + 1];
    if (first < end) {
      prefetch(&writes_[first], (end - first) * sizeof(Writes));
      prefetch(&writers_[writes_[first].begin], (end - first) * sizeof(Writer));
    }
    const std::uint32_t by = writer_of(read.version);
    if (by != none) prefetch(seen_by(by), sessions_ * sizeof(std::uint32_t));
  }

  [[gnu::always_inline]] static void prefetch(const void* first, std::size_t bytes) {
    constexpr std::size_t line = 64, max_bytes = 16 * line;
    for (std::size_t at = 0; at < bytes && at < max_bytes; at += line) {
      __builtin_prefetch(static_cast<const char*>(first) + at);
    }
  }

  bool look_at(std::uint32_t one) {
    for (const KeyVersion& read : effects_.reads_of(one)) prefetch_for(read);
    std::uint32_t* const seen = seen_by(one);
    if (before_[one] != none) {
      std::copy_n(seen_by(before_[one]), sessions_, seen);
    } else {
      std::fill_n(seen, sessions_, 0);
    }
    for (const KeyVersion& read : effects_.reads_of(one)) {
      const std::uint32_t by = writer_of(read.version);
      // A transaction that was seen already brought along all that it had seen.
      if (by == none || seen[session_of_[by]] >= place_[by]) continue;
      learn(seen, seen_by(by));
    }
    for (const KeyVersion& read : effects_.reads_of(one)) {
      if (!compare(read, seen)) return false;
    }
    seen[session_of_[one]] = place_[one];
    return true;
  }

  // False when the key was read as nobody had written it, though somebody was seen who had.
  bool compare(const KeyVersion& read, const std::uint32_t* seen) {
    const std::uint32_t writer = writer_of(read.version);
    const std::uint32_t* const known = writer == none ? nullptr : seen_by(writer);
    for (std::uint32_t i = writes_begin_[read.key]; i < writes_begin_[read.key + 1]; ++i) {
      const auto& [session, begin, end, first_place, last_place] = writes_[i];
      const std::uint32_t from = known == nullptr ? 0 : known[session];
      // Only a write after `from` that was seen counts. One test is easier to predict than three.
      if (std::max(from + 1, first_place) > std::min(seen[session], last_place)) continue;
      const auto after =
          seen[session] >= last_place
              ? writers_.begin() + end
              : std::upper_bound(
                    writers_.begin() + begin, writers_.begin() + end, seen[session],
                    [](std::uint32_t place, const Writer& other) { return place < other.place; });
      if (after == writers_.begin() + begin || (after - 1)->place <= from) continue;
      if (writer == none) return false;
      found_.push_back({(after - 1)->transaction, writer});
    }
    return true;
  }

  void sort_missed() {
    for (const Missed& missed : found_) ++later_begin_[missed.later];
    std::uint32_t sum = 0;
    for (std::uint32_t& first : later_begin_) first = sum += first;
    reserve_large(missed_, found_.size());
    missed_.resize(found_.size());
    for (const Missed& missed : found_) missed_[--later_begin_[missed.later]] = missed;
  }

  const TransactionHistory& history_;
  const TransactionEffects& effects_;
  std::size_t sessions_ = 0;
  std::vector<std::uint32_t> session_of_;
  std::vector<std::uint32_t> place_;      // of a transaction in its session, from 1
  std::vector<std::uint32_t> before_;     // the one before it there
  std::vector<std::uint32_t> writer_of_;  // each version's; a copy that fits into the cache
  std::vector<Writer> writers_;
  std::vector<Writes> writes_;
  std::vector<std::uint32_t> writes_begin_;  // of a key
  std::unique_ptr<std::uint32_t[]> seen_;    // by transaction: how far into each session
  std::vector<Missed> found_, missed_;       // a transaction that another one has to follow
  std::vector<std::uint32_t> later_begin_;   // of a transaction, in `missed_`
};

}  // namespace

bool keeps_causality(const TransactionHistory& history, const TransactionEffects& effects,
                     std::size_t max_bytes) {
  if (effects.is_contradictory || !are_writers_known(history, effects)) return false;
  CausalScan scan(history, effects);
  return scan.bytes() <= max_bytes && scan.holds();
}

bool holds_by_quick_check(const TransactionHistory& history, IsolationLevel level,
                          std::size_t max_bytes, std::uint64_t& steps) {
  const ForbiddenCycles limits = forbidden_cycles_of(level);
  const bool needs_order = limits.rule == CycleRule::any || limits.rule == CycleRule::items ||
                           limits.rule == CycleRule::updates || limits.rule == CycleRule::changes;
  const bool is_causal = limits.rule == CycleRule::causal;
  if (limits.rule != CycleRule::dependencies && limits.rule != CycleRule::own && !is_causal &&
      !needs_order) {
    return false;
  }
  PlainFindings plain;
  find_read_anomalies(history, plain);
  if (forbids_any_finding(plain, level)) return false;
  if (needs_order) {
    return serial_schedule(history, transaction_effects(history, nullptr), steps).has_value();
  }
  if (is_causal && keeps_causality(history, transaction_effects(history, nullptr), max_bytes)) {
    return true;
  }
  // A phantom is no anomaly of the views, so only the whole graph shows it.
  if (is_causal && !history.plain_operations.empty()) return false;
  std::vector<VersionPair> pairs;
  if (is_atomic_view_level(level) || is_causal) {
    const auto seen = atomic_visibility_order(history, view_rule_of(level));
    if (!seen) return false;
    pairs = *seen;
  }
  if (is_causal) {
    InferredOrder order = infer_causal_order(history, max_bytes, steps, limits.has_sessions);
    if (order.kind != InferredOrder::Kind::open) return false;
    pairs = std::move(order.pairs);
  }
  const GraphOptions options{limits.has_sessions, limits.has_real_time, {}, pairs, false};
  return strong_components(dependency_graph(history, options)).empty();
}

}  // namespace faultrig
