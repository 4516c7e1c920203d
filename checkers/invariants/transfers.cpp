#include "checkers/invariants/transfers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <vector>

#include "checkers/possible_anomaly.hpp"
#include "checkers/strings.hpp"

namespace faultrig {
namespace {

// Looks at each transfer with funds that is the only one between two reads, so transfers without
// funds cannot blur the result. Returns "" unless many of them moved another amount than their own.
std::string describe_wrong_amounts(const History& history) {
  constexpr int min_wrong = 10;
  const Operation *before = nullptr, *transfer = nullptr;
  int since_read = 0, isolated = 0, visible = 0, wrong = 0;
  std::string example;
  for (const Operation& one : history.operations()) {
    if (one.f == "transfer" && one.outcome != Outcome::fail) {
      transfer = &one;
      ++since_read;
    }
    if (one.f != "read" || one.outcome != Outcome::ok) continue;
    const Operation* const first = std::exchange(before, &one);
    if (std::exchange(since_read, 0) != 1 || first == nullptr || transfer == nullptr ||
        first->completed_at > transfer->invoked_at || transfer->completed_at > one.invoked_at) {
      continue;
    }
    const auto balance = [&](const Operation& read, const char* side) {
      return static_cast<double>(
          read.output.integer_or(transfer->input.field_or_nil(side).to_string(), 0));
    };
    const auto amount = static_cast<double>(transfer->input.integer_or("amount", 0));
    if (balance(*first, "from") < amount) continue;
    ++isolated;
    const double moved = balance(*first, "from") - balance(one, "from");
    if (moved <= 0 || moved != balance(one, "to") - balance(*first, "to")) continue;
    ++visible;
    if (moved != amount && moved != 100 * amount && ++wrong == 1) {
      example = fmt::format("one of {} moved {}", amount, moved);
    }
  }
  // Stale reads show other transfers, which often concern other accounts or the other direction.
  if (wrong < min_wrong || 4 * wrong < visible || 10 * visible < 9 * isolated) return "";
  return fmt::format(
      "transfers seem to move a wrong amount: the reads just before and after {} of them show "
      "that; for example, {}. Check the field that holds the amount",
      wrong, example);
}

// Requires a declined transfer. Outside HTTP, `precondition-failed` has no other meaning.
bool names_lack_of_funds(const std::string& error) {
  const std::string text = strings::lower_case(error.substr(0, error.find("\\nCONTEXT:")));
  return (text.starts_with("precondition-failed") && !strings::contains(text, "status ")) ||
         strings::contains_any(text, {"status 402", "insufficient", "funds", "balance",
                                      "not enough", "overdra", "unsigned value"});
}

}  // namespace

Ledger::Flow& Ledger::flow_of(const Value& transfer) {
  return flows_[{transfer.integer_or("from", 0), transfer.integer_or("to", 0)}];
}

void Ledger::note_read(const Value& balances) {
  if (!balances.is_map()) return;
  if (flows_.empty()) {
    initial_ = recent_reads_[1].balances = balances;
  } else if (balances == recent_reads_[1].balances) {
    return;  // it may be the same snapshot, from a cache
  }
  ++snapshots_;
  for (const auto& [account, balance] : balances.as_map()) {
    lowest_balance_ = std::min(lowest_balance_, balance.is_integer() ? balance.as_integer() : 0);
  }
  recent_reads_[0] = std::exchange(recent_reads_[1], {balances});
}

void Ledger::note_sent(const Value& transfer) {
  const std::int64_t from = transfer.integer_or("from", 0),
                     amount = transfer.integer_or("amount", 0);
  flow_of(transfer).possible += amount;
  for (RecentRead& read : recent_reads_) read.debits[from] += amount;
  max_amount_ = std::max(max_amount_, amount);
  // Concurrent transfers may take effect in another order than they are noted in.
  constexpr Sum margin = 20;
  min_changes_[from] -= amount;
  may_have_lacked_funds_ = may_have_lacked_funds_ || min_balance(from) < margin * max_amount_;
}

void Ledger::note_outcome(const Value& transfer, Outcome outcome,
                          const std::optional<std::string>& error) {
  const std::int64_t amount = transfer.integer_or("amount", 0);
  if (outcome == Outcome::info) {
    unknown_amount_ += amount;
    return;
  }
  Flow& flow = flow_of(transfer);
  flow.possible -= amount;
  if (outcome == Outcome::ok) {
    flow.certain += amount;
    ++acknowledged_;
    max_acknowledged_amount_ = std::max(max_acknowledged_amount_, amount);
  }
  const std::int64_t from = transfer.integer_or("from", 0);
  const auto shows_funds = [&](RecentRead& read) {
    return read.balances.integer_or(std::to_string(from), 0) - read.debits[from] >= max_amount_;
  };
  const bool had_funds = std::ranges::all_of(recent_reads_, shows_funds);
  if (outcome == Outcome::ok && !had_funds) flow.unfunded += amount;
  if (outcome == Outcome::ok && had_funds) ++acknowledged_with_funds_;
  if (is_declined_transfer(outcome, error)) {
    has_declined_for_funds_ = has_declined_for_funds_ || names_lack_of_funds(error.value_or(""));
    ++other_declines_.count;
    other_declines_.with_funds += had_funds ? 1 : 0;
    other_declines_.min_amount = std::min(other_declines_.min_amount, amount);
  }
  min_changes_[transfer.integer_or(outcome == Outcome::ok ? "to" : "from", 0)] += amount;
}

std::int64_t Ledger::min_balance(std::int64_t account) const {
  const auto change = min_changes_.find(account);
  const Sum balance = (initial_ ? initial_->integer_or(std::to_string(account), 0) : 0) +
                      (change == min_changes_.end() ? 0 : change->second);
  return static_cast<std::int64_t>(std::clamp<Sum>(balance, INT64_MIN, INT64_MAX));
}

bool Ledger::has_lost_track() const {
  if (!initial_) return false;
  Sum total = 0;
  for (const auto& [account, balance] : initial_->as_map())
    total += balance.is_integer() ? balance.as_integer() : 0;
  return 4 * unknown_amount_ >= total;
}

bool Ledger::may_have_ignored_some() const {
  constexpr std::int64_t declines_per_stale_read = 10;
  // Reads that rarely change, as from a cache, show funds for hardly any transfer.
  const bool are_reads_stale = acknowledged_ >= 20 && acknowledged_with_funds_ * 5 < acknowledged_;
  const bool do_declines_follow_funds =
      !are_reads_stale && other_declines_.min_amount <= max_acknowledged_amount_ &&
      other_declines_.with_funds * declines_per_stale_read <= other_declines_.count;
  return may_have_lacked_funds_ && !has_declined_for_funds_ && !do_declines_follow_funds;
}

Ledger Ledger::with_funded_transfers() const {
  constexpr std::int64_t max_transfers_per_snapshot = 4;
  Ledger copy = *this;
  // A shortage between two reads is then rare, so one for each pair of accounts is enough.
  const bool was_never_short =
      lowest_balance_ >= max_amount_ && acknowledged_ <= snapshots_ * max_transfers_per_snapshot;
  for (auto& [accounts, flow] : copy.flows_) {
    const Sum doubtful =
        was_never_short ? std::min<Sum>(flow.unfunded, max_amount_) : flow.unfunded;
    flow = {flow.certain - doubtful, flow.possible + doubtful};
  }
  return copy;
}

Ledger Ledger::with_optional_transfers() const {
  Ledger copy = *this;
  for (auto& [accounts, flow] : copy.flows_) flow = {0, flow.certain + flow.possible};
  return copy;
}

std::string Ledger::contradiction(const Value& balances, const Interpretation& reading) const {
  struct Change {
    Sum min = 0, max = 0;
  };
  std::map<std::string, Change> changes;
  for (const auto& [account, balance] : balances.as_map()) changes[account];
  for (const auto& [accounts, flow] : flows_) {
    auto [from, to] = accounts;
    if (reading.is_reversed) std::swap(from, to);
    Change& source = changes[std::to_string(from - reading.first_account)];
    source.min -= (flow.certain + flow.possible) * reading.scale;
    source.max -= flow.certain * reading.scale;
    Change& destination = changes[std::to_string(to - reading.first_account)];
    destination.min += flow.certain * reading.scale;
    destination.max += (flow.certain + flow.possible) * reading.scale;
  }
  std::string worst;
  Sum worst_distance = 0;
  for (const auto& [account, change] : changes) {
    const Sum first = initial_->integer_or(account, 0), last = balances.integer_or(account, 0);
    const Sum min = first + change.min, max = first + change.max;
    const Sum remainder = (last - first) % reading.scale;  // cents change by whole hundreds
    const Sum distance = std::max({min - last, last - max, remainder, -remainder});
    if (distance <= worst_distance) continue;
    worst_distance = distance;
    worst = fmt::format(
        "account {} began with {} and ends with {}, but its transfers leave it {}", account, first,
        last, min == max ? fmt::format("{}", min) : fmt::format("between {} and {}", min, max));
  }
  return worst;
}

// A manifest may swap `from` and `to`, list accounts that begin at 1, or read cents. Such a bank
// has still made each transfer once.
std::string Ledger::contradiction(const Value& balances) const {
  constexpr Interpretation others[] = {{true, 0, 1}, {false, 1, 1}, {false, 0, 100}};
  const bool is_explained = std::ranges::any_of(
      others, [&](const Interpretation& other) { return contradiction(balances, other).empty(); });
  return is_explained ? "" : contradiction(balances, {false, 0, 1});
}

bool Ledger::is_reversed(const Value& balances) const {
  return contradiction(balances, {true, 0, 1}).empty() &&
         !contradiction(balances, {false, 0, 1}).empty() &&
         !contradiction(balances, {false, 1, 1}).empty() &&
         !contradiction(balances, {false, 0, 100}).empty();
}

bool is_declined_transfer(Outcome outcome, const std::optional<std::string>& error) {
  if (outcome != Outcome::fail || !error) return false;
  if (error->starts_with("precondition-failed")) return true;
  std::string text = strings::lower_case(*error);
  // A conflict says nothing about the funds, but its message may quote `SET balance = ...`.
  if (strings::contains_any(
          text, {"txn-conflict", "deadlock", "serializ", "lock wait", "timeout", "foreign key"})) {
    return false;
  }
  if (strings::contains(text, " at raise")) return true;  // a function's own error in PostgreSQL
  text = text.substr(0, text.find("\\ncontext:"));
  return strings::contains_any(
      text, {"status 400", "status 402", "status 403", "status 422", "insufficient", "funds",
             "balance", "not enough", "overdra",
             // A procedure's own error in MySQL, or a column that must not be negative
             "(1644)", "check constraint", "constraint `", "unsigned value"});
}

bool may_have_ignored_transfers(const History& history) {
  Ledger ledger;
  for (const Operation& one : history.operations()) {
    if (one.f == "read" && one.outcome == Outcome::ok) ledger.note_read(one.output);
    if (one.f != "transfer") continue;
    ledger.note_sent(one.input);
    ledger.note_outcome(one.input, one.outcome, one.error);
  }
  return ledger.may_have_ignored_some();
}

Verdict TransfersChecker::check(const History& history, const CheckBudget&) const {
  Verdict verdict;
  verdict.checker = name();
  verdict.validity = Validity::valid;
  verdict.procedure = "the first and the final balances";

  std::vector<const Operation*> final_reads;
  std::int64_t first_transfer = Operation::never, finals_begin = Operation::never, finals_end = 0;
  for (const Operation& operation : history.operations()) {
    if (operation.f == "transfer") first_transfer = std::min(first_transfer, operation.invoked_at);
    if (operation.f != "read" || operation.outcome != Outcome::ok) continue;
    if (operation.input != Value("final") || !operation.output.is_map()) continue;
    final_reads.push_back(&operation);
    finals_begin = std::min(finals_begin, operation.invoked_at);
    finals_end = std::max(finals_end, operation.completed_at);
  }

  Ledger ledger;
  std::int64_t acknowledged = 0;
  for (const Operation& operation : history.operations()) {
    if (operation.f == "read" && operation.outcome == Outcome::ok &&
        (operation.completed_at < first_transfer ||
         (operation.invoked_at > first_transfer && first_transfer <= finals_end))) {
      ledger.note_read(operation.output);
    }
    if (operation.f != "transfer" || operation.invoked_at > finals_end) continue;
    ledger.note_sent(operation.input);
    if (operation.outcome == Outcome::ok && operation.completed_at > finals_begin) continue;
    ledger.note_outcome(operation.input, operation.outcome, operation.error);
    if (operation.outcome == Outcome::ok) ++acknowledged;
  }
  if (!ledger.has_initial_balances() || final_reads.empty() || acknowledged == 0) return verdict;

  const bool may_have_ignored =
      ledger.may_have_ignored_some() && !may_overdraw_ && (!is_funded_ || ledger.has_lost_track());
  const Ledger expected = may_have_ignored ? ledger.with_funded_transfers() : ledger;
  std::set<Value> seen;
  for (const Operation* read : final_reads) {
    if (!seen.insert(read->output).second) continue;
    if (ledger.contradiction(read->output).empty() && !ledger.is_reversed(read->output)) continue;
    const std::string contradiction = expected.contradiction(read->output);
    const bool is_reversed = expected.is_reversed(read->output);
    if (const std::string wrong = may_have_ignored ? describe_wrong_amounts(history) : "";
        !wrong.empty()) {
      add_doubt(verdict, {UnknownCause::undecided, possible_anomaly}, wrong);
      break;
    }
    if (contradiction.empty() && !is_reversed) return verdict;
    if (may_have_ignored && !is_reversed &&
        ledger.with_optional_transfers().contradiction(read->output).empty()) {
      add_doubt(
          verdict, {UnknownCause::undecided, possible_anomaly},
          fmt::format("transfers seem to be lost or repeated, or to move a wrong amount: {}. "
                      "The reads showed funds for them, but none was clearly declined, so the bank "
                      "may ignore some. To rule that out, name the field that shows success in "
                      "`client.transfer_answer`, or start it with much more money",
                      contradiction));
      break;
    }
    if (is_reversed) {
      add_doubt(
          verdict, {},
          ledger.is_reversed(read->output)
              ? "the final balances fit the transfers only if each has moved its money the other "
                "way; either the bank or the request has swapped `from` and `to`"
              : "the final balances do not fit the transfers; either the bank or the request has "
                "swapped `from` and `to`, reads list the accounts in another order, or some "
                "transfers were lost");
      break;
    }
    verdict.validity = Validity::invalid;
    verdict.reasons = {fmt::format("a transfer was lost or applied twice: {}{}",
                                   read->node.empty() ? "" : "on " + read->node + ", ",
                                   contradiction)};
    break;
  }
  verdict.statistics = {{"acknowledged transfers", std::to_string(acknowledged)},
                        {"final reads", std::to_string(final_reads.size())}};
  return verdict;
}

}  // namespace faultrig
