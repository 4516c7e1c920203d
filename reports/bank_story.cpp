// Reads of a bank that cannot be: the first, the worst and the last of them.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "reports/chapters.hpp"
#include "reports/evidence_words.hpp"
#include "reports/pitfalls.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

std::string title_of(const BrokenBank::BadRead& read) {
  switch (read.kind) {
    case BrokenBank::Kind::not_balances:
      return "A read without balances";
    case BrokenBank::Kind::unknown_account:
      return fmt::format("An unknown account: {}", read.account);
    case BrokenBank::Kind::wrong_total:
      return fmt::format("A wrong total: {}, which is {}", read.amount, read.difference);
    case BrokenBank::Kind::negative_balance:
      return fmt::format("A negative balance: account {} holds {}", read.account, read.amount);
  }
  return "?";
}

// Every read that succeeded before the first wrong one was right.
SuspectPeriod since_last_good_read(const Operation& wrong, std::span<const Operation> operations) {
  SuspectPeriod period{Time{}, ended_at(wrong)};
  for (const Operation& operation : operations) {
    if (operation.outcome == Outcome::ok && operation.f == wrong.f && operation.key == wrong.key &&
        operation.completed_at < wrong.invoked_at) {
      period.from = std::max(period.from, operation.invoke_time);
    }
  }
  return period;
}

}  // namespace

std::string bad_read_words(const BrokenBank::BadRead& read) {
  switch (read.kind) {
    case BrokenBank::Kind::not_balances:
      return "the response is not a map of integers";
    case BrokenBank::Kind::unknown_account:
      return fmt::format("account {}, which does not exist, holds {}", read.account, read.amount);
    case BrokenBank::Kind::wrong_total:
      return fmt::format("the accounts hold a total of {}, {}", read.amount, read.difference);
    case BrokenBank::Kind::negative_balance:
      return fmt::format("account {} holds {}", read.account, read.amount);
  }
  return "?";
}

void tell_of(const BrokenBank& evidence, const Verdict& /*verdict*/, const Report& report,
             Chapter& chapter) {
  const Operation& first = evidence.first.read;
  chapter.headline =
      title_of(evidence.first) + (first.node.empty() ? "" : ", returned by " + first.node);
  chapter.pitfall = pitfall_of_totals();
  const std::array<std::pair<const char*, const BrokenBank::BadRead*>, 3> reads = {
      {{"First", &evidence.first}, {"Worst", &evidence.worst}, {"Last", &evidence.last}}};
  for (const auto& [which, bad] : reads) {
    const std::int64_t event = bad->read.invoked_at;
    if (std::ranges::count(chapter.operations, event, &Operation::invoked_at) > 0) continue;
    chapter.steps.push_back(
        {fmt::format("{}: {} and found that {}.", which,
                     asking(bad->read, "read the balances", "from"), bad_read_words(*bad)),
         {event}});
    chapter.operations.push_back(bad->read);
  }
  chapter.certain.push_back(
      {fmt::format("The balances must add up to {}, whatever the order of the transfers. {} of {} "
                   "returned invalid balances.",
                   evidence.total, evidence.bad,
                   counted(static_cast<std::uint64_t>(evidence.reads), "read")),
       {first.invoked_at},
       wrong_marks});
  chapter.impossible = first.invoked_at;
  if (report.record != nullptr) {
    chapter.in_force = faults_in_force(*report.record, std::span(&first, 1),
                                       since_last_good_read(first, report.operations));
  }
  chapter.chart_caption =
      "The total balance in each read. Numbers refer to the steps of the explanation";
  chapter.chart = [report, total = evidence.total](const StepNumbers& steps) {
    return totals_chart(report.operations, total, report.record, steps);
  };
}

}  // namespace faultrig
