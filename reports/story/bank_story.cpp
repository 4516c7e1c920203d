// Explains the impossible reads of a bank: the first, the worst and the last.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "checkers/history/shown_text.hpp"
#include "checkers/invariants/findings.hpp"
#include "checkers/invariants/transfers.hpp"
#include "reports/story/advice.hpp"
#include "reports/story/chapters.hpp"
#include "reports/story/operation_text.hpp"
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

// By how much the balances of a read exceed the total; nothing if they are not all integers.
std::optional<std::int64_t> excess_of(const Operation& read, std::int64_t total) {
  if (read.f != "read" || read.outcome != Outcome::ok || !read.output.is_map()) return std::nullopt;
  std::int64_t sum = 0;
  for (const auto& [account, balance] : read.output.as_map()) {
    if (!balance.is_integer() || __builtin_add_overflow(sum, balance.as_integer(), &sum)) return {};
  }
  return __builtin_sub_overflow(sum, total, &sum) ? std::nullopt : std::optional(sum);
}

// The only transfer of that amount that may have been half done since the event `since`, or null.
const Operation* only_transfer(std::span<const Operation> operations, const Operation& read,
                               std::int64_t excess, std::int64_t since) {
  const Operation* found = nullptr;
  for (const Operation& other : operations) {
    if (other.invoked_at > read.completed_at) break;
    if (other.f != "transfer" || other.completed_at < since) continue;
    const Value& amount = other.input.field_or_nil("amount");
    if (!amount.is_integer() || amount.as_integer() <= 0) continue;
    if (amount.as_integer() != excess && -amount.as_integer() != excess) continue;
    if (std::exchange(found, &other) != nullptr) return nullptr;
  }
  return found;
}

// Names a transfer that a read saw half done. The read must follow a correct one, so that nothing
// earlier explains its total, and only one transfer since then may have the missing amount.
void explain_half_transfer(std::int64_t total, std::span<const Operation> operations,
                           Chapter& chapter) {
  constexpr int max_reads = 50;  // each costs a pass over the history
  std::int64_t since = -1;       // when the last correct read began
  bool follows_correct_read = true;
  int reads = 0;
  for (const Operation& read : operations) {
    const std::optional<std::int64_t> excess = excess_of(read, total);
    if (!excess) continue;
    if (*excess == 0) since = read.invoked_at;
    if (!std::exchange(follows_correct_read, *excess == 0) || *excess == 0) continue;
    if (++reads > max_reads) return;
    const Operation* const transfer = only_transfer(operations, read, *excess, since);
    if (transfer == nullptr) continue;
    const Value& order = transfer->input;
    chapter.steps.push_back(
        {fmt::format(
             "The read at {} was off by {}, and only one transfer of that amount was under "
             "way since the last correct read: from account {} to account {}, sent to {} at "
             "{}. The total is as if the read had seen its {} but not its {}.",
             seconds(read.invoke_time), order.field_or_nil("amount").to_string(),
             value_words(order.field_or_nil("from")), value_words(order.field_or_nil("to")),
             who_answered(*transfer), seconds(transfer->invoke_time),
             *excess > 0 ? "credit" : "debit", *excess > 0 ? "debit" : "credit"),
         {transfer->invoked_at, read.invoked_at}});
    if (is_declined_transfer(transfer->outcome, transfer->error)) {
      chapter.steps.push_back(
          {"The bank declined that transfer, so neither half should ever show."});
    }
    chapter.context_operations.push_back(*transfer);
    if (std::ranges::count(chapter.operations, read.invoked_at, &Operation::invoked_at) == 0) {
      chapter.context_operations.push_back(read);
    }
    return;
  }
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

void explain_evidence(const BrokenBank& evidence, const Verdict& /*verdict*/, const Report& report,
                      Chapter& chapter) {
  const Operation& first = evidence.first.read;
  chapter.headline =
      title_of(evidence.first) + (first.node.empty() ? "" : ", returned by " + first.node);
  using enum BrokenBank::Kind;
  if (evidence.first.kind == wrong_total) {
    chapter.likely_cause = likely_cause_of_wrong_total();
  }
  const std::array<std::pair<const char*, const BrokenBank::BadRead*>, 3> reads = {
      {{"First", &evidence.first}, {"Worst", &evidence.worst}, {"Last", &evidence.last}}};
  for (const auto& [which, bad] : reads) {
    const std::int64_t event = bad->read.invoked_at;
    if (std::ranges::count(chapter.operations, event, &Operation::invoked_at) > 0) continue;
    chapter.steps.push_back(
        {fmt::format("{}: {} and found that {}.", which,
                     describe_invocation(bad->read, "read the balances", "from"),
                     bad_read_words(*bad)),
         {event}});
    chapter.operations.push_back(bad->read);
  }
  if (evidence.first.kind == BrokenBank::Kind::wrong_total) {
    explain_half_transfer(evidence.total, report.operations, chapter);
  }
  // No transfer, repeated or misreported, changes the total.
  chapter.false_alarms = {
      {"The total", fmt::format("only if the accounts did not begin with {} in all, or "
                                "if a read is not meant to see them at one moment.",
                                evidence.total)}};
  if (evidence.first.kind == BrokenBank::Kind::negative_balance) {
    chapter.false_alarms = {{"Overdrafts", "only if this system allows them."}};
  }
  chapter.why_invalid.push_back(
      {fmt::format("The balances must add up to {}, whatever the order of the transfers. {} of {} "
                   "returned invalid balances.",
                   evidence.total, evidence.bad,
                   counted(static_cast<std::uint64_t>(evidence.reads), "read")),
       {first.invoked_at},
       wrong_marks});
  chapter.impossible = first.invoked_at;
  if (report.record != nullptr) {
    chapter.faults = active_faults(*report.record, std::span(&first, 1),
                                   since_last_good_read(first, report.operations));
  }
  chapter.chart_caption =
      "The total balance in each read. Numbers refer to the steps of the explanation";
  chapter.chart = [report, total = evidence.total](const StepNumbers& steps) {
    return totals_chart(report.operations, total, report.record, steps);
  };
}

}  // namespace faultrig
