#include "checkers/transactions/isolation_judge.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/transactions/known_writers.hpp"
#include "checkers/transactions/writer_search.hpp"

namespace faultrig {
namespace {

constexpr const char* no_real_time =
    "the history gives the order within each session, but no real-time order";

Validity& validity_at(IsolationAnswer& answer, IsolationLevel level) {
  return answer.of_level[static_cast<std::size_t>(level)];
}

// What was not told of real time may have been broken.
void leave_real_time_open(IsolationAnswer& answer) {
  bool is_any = false;
  for (const IsolationLevel level : isolation_levels()) {
    if (!limits_of(level).has_real_time || answer[level] != Validity::valid) continue;
    validity_at(answer, level) = Validity::unknown;
    is_any = true;
  }
  if (!is_any || !answer.why_unknown.empty()) return;
  answer.why_unknown = no_real_time;
}

void note_search(IsolationAnswer& answer, IsolationLevel level, Validity validity) {
  for (const IsolationLevel other : isolation_levels()) {
    const bool follows =
        validity == Validity::valid ? implies(level, other) : implies(other, level);
    if (follows && validity != Validity::unknown) validity_at(answer, other) = validity;
  }
  if (validity != Validity::invalid) return;
  std::erase_if(answer.without_order, [&](IsolationLevel other) { return implies(other, level); });
  answer.without_order.push_back(level);
}

// What is broken without the open reads stays broken. What holds without them needs a search: first
// for the level that was asked for, and if that is broken, for the weakest one that is.
void close_open_reads(const TransactionHistory& history, CheckBudget budget,
                      const Assumptions& assumptions, std::optional<IsolationLevel> asked,
                      IsolationAnswer& answer) {
  std::ranges::replace(answer.of_level, Validity::valid, Validity::unknown);
  if (!history.complaints.empty()) return;
  const auto search = [&](IsolationLevel level, std::uint64_t steps) {
    if (answer[level] != Validity::unknown) return;
    if (limits_of(level).has_real_time && !history.has_real_time) return;
    CheckBudget share{steps, budget.bytes, budget.threads};
    note_search(answer, level, search_writers(history, level, assumptions, share));
    budget.steps -= steps - share.steps;
  };
  if (asked) search(*asked, budget.steps);
  if (!asked || answer[*asked] == Validity::invalid) {
    const auto& levels = isolation_levels();
    std::for_each(levels.rbegin(), levels.rend(),
                  [&](IsolationLevel level) { search(level, budget.steps / 4); });
  }
  if (asked && limits_of(*asked).has_real_time && !history.has_real_time) {
    answer.why_unknown = no_real_time;
  } else if (std::ranges::count(answer.of_level, Validity::unknown) > 0) {
    answer.why_unknown = fmt::format(
        "{} reads returned a value that was written more than once, and the search for their "
        "writers was not conclusive; write distinct values to each key, or raise --check-limit",
        history.open_reads.size());
  }
}

}  // namespace

IsolationAnswer judge_isolation(const TransactionHistory& history, const CheckBudget& budget,
                                const Assumptions& assumptions,
                                std::optional<IsolationLevel> asked) {
  IsolationAnswer answer = judge_known_reads(history, budget, assumptions, asked);
  if (!history.open_reads.empty()) close_open_reads(history, budget, assumptions, asked, answer);
  if (!history.has_real_time) leave_real_time_open(answer);
  return answer;
}

}  // namespace faultrig
