// Recognizes a bank whose reads have the right balances in another order than that of the accounts.
//
// A read that overlaps no transfer has only one possible result. If all such reads have that result
// apart from its order, then no transfer was lost, and the rows were taken for the wrong accounts.
#include <algorithm>
#include <cstdint>
#include <numeric>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "runner/misreadings/responses.hpp"

namespace faultrig {
namespace {

// Unsigned, so that sums of whatever a system returns wrap around.
using RowBalances = std::vector<std::uint64_t>;

// One lost transfer can swap two balances by chance, but no more.
constexpr std::size_t min_misplaced_rows = 3;

std::optional<RowBalances> row_balances_in(const Operation& read) {
  if (!read.output.is_map()) return std::nullopt;
  RowBalances balances;
  for (std::size_t row = 0; row < read.output.as_map().size(); ++row) {
    const Value* const balance = read.output.find(std::to_string(row));
    if (balance == nullptr || !balance->is_integer()) return std::nullopt;
    balances.push_back(static_cast<std::uint64_t>(balance->as_integer()));
  }
  return balances;
}

bool have_same_amounts(RowBalances first, RowBalances second) {
  std::ranges::sort(first);
  std::ranges::sort(second);
  return first == second;
}

class RowOrderEvidence {
 public:
  explicit RowOrderEvidence(const RowBalances& initial)
      : initial_(initial), expected_(initial), from_one_(initial) {}

  void apply(const Value& transfer) {
    const auto from = static_cast<std::size_t>(transfer.integer_or("from", 0));
    const auto to = static_cast<std::size_t>(transfer.integer_or("to", 0));
    const auto amount = static_cast<std::uint64_t>(transfer.integer_or("amount", 0));
    if (from < expected_.size()) expected_[from] -= amount;
    if (to < expected_.size()) expected_[to] += amount;
    if (from > 0 && from <= from_one_.size()) from_one_[from - 1] -= amount;
    if (to > 0 && to <= from_one_.size()) from_one_[to - 1] += amount;
  }

  void compare(const RowBalances& read) {
    fits_accounts_from_one_ = fits_accounts_from_one_ && read == from_one_;
    has_other_total_ = has_other_total_ || total_of(read) != total_of(initial_);
    if (read.size() != expected_.size()) {
      fits_fixed_order_ = fits_changing_order_ = false;
      return;
    }
    fits_fixed_order_ = fits_fixed_order_ && have_same_amounts(changes(read), changes(expected_));
    fits_changing_order_ = fits_changing_order_ && have_same_amounts(read, expected_);
    for (std::size_t row = 0; row < read.size(); ++row) {
      if (read[row] != expected_[row]) misplaced_.insert(row);
    }
  }

  bool shows_another_order() const {
    return (fits_fixed_order_ || fits_changing_order_) && misplaced_.size() >= min_misplaced_rows;
  }

  // Such a bank has accepted transfers for account 0, which it does not have.
  bool shows_accounts_from_one() const {
    return fits_accounts_from_one_ && has_other_total_ && misplaced_.size() >= min_misplaced_rows;
  }

 private:
  static std::uint64_t total_of(const RowBalances& balances) {
    return std::reduce(balances.begin(), balances.end());
  }
  RowBalances changes(RowBalances balances) const {
    for (std::size_t row = 0; row < balances.size(); ++row) balances[row] -= initial_[row];
    return balances;
  }

  RowBalances initial_, expected_;
  RowBalances from_one_;  // what is expected if the first row is account 1
  std::set<std::size_t> misplaced_;
  bool fits_accounts_from_one_ = true, has_other_total_ = false;
  bool fits_fixed_order_ = true;     // as when rows are sorted by name
  bool fits_changing_order_ = true;  // as when the richest account comes first
};

}  // namespace

std::string explain_by_row_order(const InvalidRun& run) {
  if (run.record().plan.workload != "bank") return "";
  const std::vector<Operation> operations = run.copy_of_operations();
  std::optional<RowOrderEvidence> evidence;
  std::vector<const Operation*> reads;  // that began after all earlier transfers had completed
  const auto compare_reads_before = [&](std::int64_t next_transfer) {
    for (const Operation* read : reads) {
      const std::optional<RowBalances> balances = row_balances_in(*read);
      if (!balances || read->completed_at > next_transfer) continue;
      if (!evidence) evidence.emplace(*balances);
      evidence->compare(*balances);
    }
    reads.clear();
  };
  std::int64_t transfers_end = -1;  // an unknown outcome never ends
  for (const Operation& operation : operations) {
    if (operation.f == "read" && operation.invoked_at > transfers_end) reads.push_back(&operation);
    if (operation.f != "transfer" || operation.outcome == Outcome::fail) continue;
    compare_reads_before(operation.invoked_at);
    if (evidence) evidence->apply(operation.input);
    transfers_end = std::max(transfers_end, operation.completed_at);
  }
  compare_reads_before(Operation::never);
  if (evidence && evidence->shows_accounts_from_one()) {
    return "the balances fit accounts that are numbered from 1, but the bank accepted transfers "
           "for "
           "account 0; number the accounts from 0";
  }
  if (!evidence || run.is_violated("bank") || !evidence->shows_another_order()) return "";
  return "reads have the right balances, but not in the order of their accounts; sort the rows by "
         "account, or give each a field `account` with its number";
}

}  // namespace faultrig
