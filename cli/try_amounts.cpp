#include "cli/try_amounts.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace faultrig {

void BalanceComparison::on_event(const Event& event) {
  if (event.f == "transfer" && event.type == EventType::invoke) {
    transfer_ = event.value;
    ledger_.note_sent(transfer_);
  } else if (event.f == "transfer" && event.type != EventType::info) {
    ledger_.note_outcome(transfer_, event.type == EventType::ok ? Outcome::ok : Outcome::fail);
  } else if (event.f == "read" && event.type == EventType::ok && event.value.is_map()) {
    const auto is_whole = [](const auto& account) { return account.second.is_integer(); };
    const auto is_null = [](const auto& account) {
      return account.second.is_nil() || account.second == Value("NaN");
    };
    if (!transfer_.is_nil() && std::ranges::any_of(event.value.as_map(), is_null)) {
      problem_ =
          "A balance is null or NaN after a transfer. Check the field that holds {amount} in "
          "`client.transfer`.";
    } else if (!std::ranges::all_of(event.value.as_map(), is_whole)) {
      problem_ =
          "A balance is not a whole number. Use one unit for amounts and balances, as with "
          "{amount}00 for an API that takes cents.";
    }
    listed_ = std::ssize(event.value.as_map());
    ledger_.note_read(event.value);
    if (!ledger_.has_initial_balances()) return;
    mismatch_ = ledger_.with_funded_transfers().contradiction(event.value);
  }
}

std::string BalanceComparison::missing_accounts() const {
  if (listed_ >= accounts_) return "";
  return fmt::format(
      "The requests succeed, but the bank lists only {} of {} accounts.\nThat is fine if it leaves "
      "out empty ones. Otherwise, set `workload.accounts`.",
      listed_, accounts_);
}

void CountComparison::on_event(const Event& event) {
  if (event.f == "read" || !event.value.is_integer()) return;
  const std::int64_t delta = event.value.as_integer();
  if (event.type == EventType::invoke) max_count_ += std::max<std::int64_t>(delta, 0);
  if (event.type == EventType::invoke) min_count_ += std::min<std::int64_t>(delta, 0);
  if (event.type == EventType::ok) sums_.push_back(sums_.back() + delta);
}

bool CountComparison::counts_requests(std::int64_t count) const {
  return count == std::ssize(sums_) - 1 && count != sums_.back();
}

bool CountComparison::is_ambiguous(std::int64_t count) const {
  return counts_requests(count) && std::ranges::count(sums_, count) > 0;
}

std::string CountComparison::problem(std::int64_t count) const {
  if (is_too_high(count)) {
    return fmt::format(
        "The count rose by {}, although at most {} was added. Check that {{delta}} is sent as a "
        "number, and that `client.answer` names the count.",
        count, max_count_);
  }
  if (count < min_count_) {
    return fmt::format(
        "The count changed by {}, which the adds do not explain. If it became null, check the "
        "field that holds {{delta}} in `client.add`.",
        count);
  }
  if (!counts_requests(count)) return "";
  return fmt::format(
      "The count rose by {0} after {0} adds that sum to {1}, so their amount seems to be ignored. "
      "Check the field that holds {{delta}} in `client.add`, or remove it if each request adds "
      "one. Also check that the read returns a sum, not a count.",
      count, sums_.back());
}

}  // namespace faultrig
