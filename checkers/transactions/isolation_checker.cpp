#include "checkers/transactions/isolation_checker.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <optional>
#include <utility>
#include <vector>

#include "checkers/transactions/absent_rows.hpp"
#include "checkers/transactions/known_writers.hpp"
#include "checkers/transactions/order_search.hpp"

namespace faultrig {

// Decides an isolation level for registers whose reads have several possible writers, because a
// value is repeated or a row is absent.
//
// The level holds if it holds for some choice of writers. Leaving a read open only removes
// dependencies, so a partial choice that breaks the level rules out all its completions. The search
// first guesses the likeliest writer of each read. If that fails, bisection finds the first read at
// which it fails, and that read tries its next writer. When a read has none left, bisection finds
// the earlier choice that is to blame (backjumping).
// Cost: a check of the history for each attempt; exponential at worst, so the budget limits it.
//
// Requires that the level is not violated while all of `history.open_reads` are open. The work is
// deducted from `budget.steps`.
Validity search_writers(const TransactionHistory& history, IsolationLevel level,
                        const Assumptions& assumptions, CheckBudget& budget);

namespace {

// What an attempt costs beside the steps that it counts itself.
constexpr std::uint64_t steps_per_access = 10, steps_per_attempt = 20'000;
// Choices for which the checker cannot decide the level, after which it is unlikely to.
constexpr int max_undecided = 16;

// The searches that only complete the list of levels, once the verdict is known.
constexpr std::uint64_t max_steps_after_verdict = 10'000'000;

bool has_absent_rows(const TransactionHistory& history) {
  return std::ranges::any_of(history.open_reads, &TransactionHistory::OpenRead::is_absence);
}

// Empty if no row is absent.
std::vector<std::uint32_t> guess_within(const TransactionHistory& history, IsolationLevel level,
                                        CheckBudget& budget) {
  if (!has_absent_rows(history)) return {};
  std::uint64_t share = budget.steps / 2;
  budget.steps -= share;
  std::vector<std::uint32_t> guesses = guess_absent_versions(history, level, share);
  budget.steps += share;
  return guesses;
}

class WriterSearch {
 public:
  WriterSearch(const TransactionHistory& history, IsolationLevel level,
               const Assumptions& assumptions, CheckBudget& budget)
      : open_(history),
        trial_(history),
        level_(level),
        assumptions_(assumptions),
        budget_(budget) {}

  Validity run() {
    if (!rank_writers()) return Validity::unknown;
    for (std::size_t good = 0;;) {  // so many choices are not known to fail
      const Validity whole = attempt(reads_.size());
      if (whole == Validity::valid) return whole;
      if (budget_.steps == 0) return Validity::unknown;
      if (whole == Validity::unknown && ++undecided_ == max_undecided) return whole;
      const std::size_t failing =
          whole == Validity::unknown
              ? reads_.size()
              : first_failing(good + 1, reads_.size(), [&](std::size_t count) {
                  return attempt(count) == Validity::invalid;
                });
      const std::optional<std::size_t> changed = advance(failing - 1);
      if (budget_.steps == 0) return Validity::unknown;
      if (!changed) return undecided_ > 0 ? Validity::unknown : Validity::invalid;
      good = *changed;
    }
  }

 private:
  struct Read {
    std::uint32_t reader, access;
    std::vector<std::uint32_t> versions;  // the likeliest first
    std::size_t chosen = 0;
  };

  // The least count in low ... high that fails; `high` does.
  template <typename Fails>
  static std::size_t first_failing(std::size_t low, std::size_t high, const Fails& fails) {
    while (low < high) {
      const std::size_t middle = std::midpoint(low, high);
      if (fails(middle)) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return high;
  }

  bool spend(std::uint64_t steps) {
    budget_.steps -= std::min(budget_.steps, steps);
    return budget_.steps > 0;
  }

  // Where each transaction probably stands: by real time, or else in an order that explains the
  // other reads.
  std::vector<std::int64_t> estimate_positions() {
    std::vector<std::int64_t> positions(open_.size());
    std::iota(positions.begin(), positions.end(), 0);
    if (open_.has_real_time) return positions;
    std::uint64_t share = budget_.steps / 4;
    budget_.steps -= share;
    const OrderSearchResult serial =
        find_order(open_, {}, {CycleRule::any, true, false}, budget_.bytes / 4, share);
    budget_.steps += share;
    for (std::size_t i = 0; i < serial.order.size(); ++i) {
      positions[serial.order[i]] = static_cast<std::int64_t>(i);
    }
    return positions;
  }

  bool rank_writers() {
    const std::vector<std::int64_t> positions = estimate_positions();
    const std::vector<std::uint32_t> guesses = guess_within(open_, level_, budget_);
    for (const auto& [reader, access, group, is_absence] : open_.open_reads) {
      if (!spend(open_.equal_versions[group].size() * steps_per_access)) return false;
      reads_.push_back({reader, access, open_.equal_versions[group]});
      Read& read = reads_.back();
      std::ranges::stable_sort(read.versions, {}, [&](std::uint32_t version) {
        return unlikeliness(read, version, positions);
      });
      if (!is_absence) continue;
      const auto guess = std::ranges::find(read.versions, guesses[reads_.size() - 1]);
      if (guess != read.versions.end()) std::rotate(read.versions.begin(), guess, guess + 1);
    }
    std::ranges::stable_sort(reads_, {}, [&](const Read& read) { return positions[read.reader]; });
    return true;
  }

  // The reader's own last write comes first, and a write that nobody may see comes last.
  std::pair<int, std::int64_t> unlikeliness(const Read& read, std::uint32_t version,
                                            const std::vector<std::int64_t>& positions) const {
    if (version == TransactionHistory::initial) return {1, positions[read.reader] + 1};
    const TransactionHistory::Version& written = open_.versions[version];
    if (written.writer == read.reader) {
      for (std::uint32_t at = read.access; at-- > open_.accesses_begin[read.reader];) {
        if (open_.accesses[at].version == version) return {0, read.access - at};
      }
      return {2, 0};
    }
    const std::int64_t distance = positions[read.reader] - positions[written.writer];
    const bool is_visible = written.is_last && !open_.has_failed(written.writer);
    return {is_visible ? 1 : 2, distance >= 0 ? distance : -4 * distance};
  }

  void choose(const Read& read, std::uint32_t version) {
    choose_version(trial_, read.access, version);
  }

  // Checks the first `count` choices, and that of `extra` with this version.
  Validity attempt(std::size_t count, const Read* extra = nullptr, std::uint32_t version = 0) {
    if (!spend(open_.accesses.size() * steps_per_access + steps_per_attempt)) {
      return Validity::unknown;
    }
    trial_.accesses = open_.accesses;
    trial_.is_committed = open_.is_committed;
    for (std::size_t i = 0; i < count; ++i) choose(reads_[i], reads_[i].versions[reads_[i].chosen]);
    if (extra != nullptr) choose(*extra, version);
    return decide_level(trial_, level_, assumptions_, budget_);
  }

  bool has_no_writer(const Read& read, std::size_t count) {
    return std::ranges::all_of(read.versions, [&](std::uint32_t version) {
      return attempt(count, &read, version) == Validity::invalid;
    });
  }

  // Gives up the choice of this read. Returns the read that has a new one; nothing if none is left.
  std::optional<std::size_t> advance(std::size_t index) {
    while (reads_[index].chosen + 1 == reads_[index].versions.size()) {
      const Read& stuck = reads_[index];
      index =
          first_failing(0, index, [&](std::size_t count) { return has_no_writer(stuck, count); });
      if (index-- == 0) return std::nullopt;
    }
    ++reads_[index].chosen;
    for (std::size_t later = index + 1; later < reads_.size(); ++later) reads_[later].chosen = 0;
    return index;
  }

  const TransactionHistory& open_;
  TransactionHistory trial_;
  const IsolationLevel level_;
  const Assumptions& assumptions_;
  CheckBudget& budget_;
  std::vector<Read> reads_;
  int undecided_ = 0;  // complete choices that were neither valid nor invalid
};

constexpr const char* no_real_time =
    "the history gives the order within each session, but no real-time order";

Validity& validity_at(IsolationResult& answer, IsolationLevel level) {
  return answer.validity_by_level[static_cast<std::size_t>(level)];
}

// What was not told of real time may have been broken.
void leave_real_time_open(IsolationResult& answer) {
  bool is_any = false;
  for (const IsolationLevel level : isolation_levels()) {
    if (!forbidden_cycles_of(level).has_real_time || answer[level] != Validity::valid) continue;
    validity_at(answer, level) = Validity::unknown;
    is_any = true;
  }
  if (!is_any || !answer.why_unknown.empty()) return;
  answer.why_unknown = no_real_time;
}

void note_search(IsolationResult& answer, IsolationLevel level, Validity validity) {
  for (const IsolationLevel other : isolation_levels()) {
    const bool follows =
        validity == Validity::valid ? implies(level, other) : implies(other, level);
    if (follows && validity != Validity::unknown) validity_at(answer, other) = validity;
  }
  if (validity != Validity::invalid) return;
  std::erase_if(answer.without_order, [&](IsolationLevel other) { return implies(other, level); });
  answer.without_order.push_back(level);
}

// Nullptr unless every open read is of an absent row and has a guess.
std::shared_ptr<GuessedReads> check_guess(const TransactionHistory& history, CheckBudget budget,
                                          const Assumptions& assumptions,
                                          std::optional<IsolationLevel> asked) {
  if (!history.complaints.empty()) return nullptr;
  const std::vector<std::uint32_t> guesses =
      guess_within(history, asked.value_or(IsolationLevel::strict_serializable), budget);
  if (guesses.empty() || std::ranges::count(guesses, TransactionHistory::none) > 0) return nullptr;
  auto guessed = std::make_shared<GuessedReads>();
  guessed->history = history;
  guessed->history.open_reads.clear();
  for (std::size_t i = 0; i < guesses.size(); ++i) {
    choose_version(guessed->history, history.open_reads[i].access, guesses[i]);
  }
  guessed->answer = check_known_reads(guessed->history, budget, assumptions, asked);
  return guessed;
}

// A guess proves the levels that it keeps, and refutes none.
void keep_levels_of(const IsolationResult& guessed, IsolationResult& answer) {
  for (const IsolationLevel level : isolation_levels()) {
    if (guessed[level] == Validity::valid && answer[level] == Validity::unknown) {
      validity_at(answer, level) = Validity::valid;
    }
  }
}

std::string why_search_ended(const TransactionHistory& history) {
  if (has_absent_rows(history)) {
    return fmt::format(
        "{} reads may have seen one of several versions, such as a row before its insert or after "
        "its delete, and the search among these was not conclusive; try a shorter run, or raise "
        "--check-limit",
        history.open_reads.size());
  }
  return fmt::format(
      "{} reads returned a value that was written more than once, and the search for their "
      "writers was not conclusive; write distinct values to each key, or raise --check-limit",
      history.open_reads.size());
}

// What is broken without the open reads stays broken. What holds without them needs a search: first
// for the level that was asked for, and if that is broken, for the weakest one that is.
void close_open_reads(const TransactionHistory& history, CheckBudget budget,
                      const Assumptions& assumptions, std::optional<IsolationLevel> asked,
                      IsolationResult& answer) {
  std::ranges::replace(answer.validity_by_level, Validity::valid, Validity::unknown);
  if (!history.complaints.empty()) return;
  if (answer.guessed) keep_levels_of(answer.guessed->answer, answer);
  const auto search = [&](IsolationLevel level, std::uint64_t steps) {
    if (answer[level] != Validity::unknown) return;
    if (forbidden_cycles_of(level).has_real_time && !history.has_real_time) return;
    CheckBudget share{steps, budget.bytes, budget.threads};
    note_search(answer, level, search_writers(history, level, assumptions, share));
    budget.steps -= steps - share.steps;
  };
  if (asked) search(*asked, budget.steps);
  if (!asked || answer[*asked] == Validity::invalid) {
    if (asked && answer.guessed) budget.steps = std::min(budget.steps, max_steps_after_verdict);
    const auto& levels = isolation_levels();
    std::for_each(levels.rbegin(), levels.rend(),
                  [&](IsolationLevel level) { search(level, budget.steps / 4); });
  }
  if (asked && forbidden_cycles_of(*asked).has_real_time && !history.has_real_time) {
    answer.why_unknown = no_real_time;
  } else if (std::ranges::count(answer.validity_by_level, Validity::unknown) > 0) {
    answer.why_unknown = why_search_ended(history);
  }
}

}  // namespace

std::vector<IsolationLevel> IsolationResult::weakest_violated() const {
  std::vector<IsolationLevel> weakest;
  for (const IsolationLevel level : isolation_levels()) {
    if ((*this)[level] != Validity::invalid) continue;
    const bool contains = std::any_of(weakest.begin(), weakest.end(),
                                      [&](IsolationLevel other) { return implies(level, other); });
    if (!contains) weakest.push_back(level);
  }
  return weakest;
}

std::vector<IsolationLevel> IsolationResult::strongest_satisfied() const {
  std::vector<IsolationLevel> strongest;
  for (auto level = isolation_levels().rbegin(); level != isolation_levels().rend(); ++level) {
    if ((*this)[*level] != Validity::valid) continue;
    const bool is_contained =
        std::any_of(strongest.begin(), strongest.end(),
                    [&](IsolationLevel other) { return implies(other, *level); });
    if (!is_contained) strongest.push_back(*level);
  }
  return strongest;
}

Validity search_writers(const TransactionHistory& history, IsolationLevel level,
                        const Assumptions& assumptions, CheckBudget& budget) {
  return WriterSearch(history, level, assumptions, budget).run();
}

IsolationResult check_isolation(const TransactionHistory& history, const CheckBudget& budget,
                                const Assumptions& assumptions,
                                std::optional<IsolationLevel> asked) {
  std::shared_ptr<const GuessedReads> guessed = check_guess(history, budget, assumptions, asked);
  IsolationResult answer;
  if (guessed &&
      guessed->answer[asked.value_or(IsolationLevel::strict_serializable)] == Validity::valid) {
    answer.validity_by_level.assign(isolation_levels().size(), Validity::unknown);
    answer.transactions = guessed->answer.transactions;
    answer.edges = guessed->answer.edges;
    keep_levels_of(guessed->answer, answer);
  } else {
    answer = check_known_reads(history, budget, assumptions, asked);
    answer.guessed = std::move(guessed);
    if (!history.open_reads.empty()) close_open_reads(history, budget, assumptions, asked, answer);
  }
  if (!history.has_real_time) leave_real_time_open(answer);
  return answer;
}

}  // namespace faultrig
