#include "runner/balance_jumps.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "checkers/history/shown_text.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

// The transfers that may take effect between two reads.
class TransferWindow {
 public:
  explicit TransferWindow(const History& history) {
    for (const Operation& one : history.operations()) {
      if (one.f == "transfer" && one.outcome != Outcome::fail) by_start_.push_back(&one);
    }
    by_end_ = by_start_;
    std::ranges::sort(by_end_, {}, &Operation::completed_at);
  }

  // Returns an account that they cannot have changed so much, or "". Reads must come in order.
  std::string unexplained_account(const Operation& before, const Operation& after) {
    while (started_ < by_start_.size() && by_start_[started_]->invoked_at < after.completed_at) {
      add(*by_start_[started_++], 1);
    }
    while (ended_ < by_end_.size() && by_end_[ended_]->completed_at < before.invoked_at) {
      add(*by_end_[ended_++], -1);
    }
    for (const auto& [account, balance] : after.output.as_map()) {
      const double change = static_cast<double>(after.output.integer_or(account, 0)) -
                            static_cast<double>(before.output.integer_or(account, 0));
      if (change > credits_[account] || -change > debits_[account]) return account;
    }
    return "";
  }

 private:
  void add(const Operation& transfer, int sign) {
    const double amount = sign * static_cast<double>(transfer.input.integer_or("amount", 0));
    debits_[transfer.input.field_or_nil("from").to_string()] += amount;
    credits_[transfer.input.field_or_nil("to").to_string()] += amount;
  }

  std::vector<const Operation*> by_start_, by_end_;
  std::size_t started_ = 0, ended_ = 0;
  std::map<std::string, double> debits_, credits_;
};

}  // namespace

std::string describe_jump_at_restart(const JudgedRun& run) {
  constexpr int min_explained_changes = 20;
  constexpr Duration max_delay = std::chrono::seconds(2);  // of a request, after a fault
  TransferWindow window(run.history);
  const Operation* previous = nullptr;
  int explained_changes = 0;
  std::string jump;
  for (const Operation& read : run.history.operations()) {
    if (read.f != "read" || read.outcome != Outcome::ok || !read.output.is_map()) continue;
    if (previous != nullptr && previous->completed_at > read.invoked_at) continue;
    const Operation* const before = std::exchange(previous, &read);
    if (before == nullptr || before->output == read.output) continue;
    const std::string account = window.unexplained_account(*before, read);
    if (account.empty()) {
      ++explained_changes;
      continue;
    }
    bool has_fault = false, has_restart = false;
    for (const FaultRecord& fault : run.record.faults) {
      if (!fault.took_effect || fault.started > read.complete_time) continue;
      const Time ended = fault.ended.value_or(Time::max());
      const bool restarts = fault.kills_nodes();
      has_restart = has_restart || (restarts && ended >= before->invoke_time);
      has_fault = has_fault || (!restarts && ended >= before->invoke_time - max_delay);
    }
    if (!has_restart && !has_fault) return "";
    if (!has_restart || !jump.empty()) continue;
    jump = fmt::format(
        "{} to have lost or repeated transfers: account {} had {} at {} and {} at {}, "
        "which the transfers in between do not explain",
        has_fault ? "faults seem" : "a restart seems", printable(account),
        before->output.integer_or(account, 0), seconds(before->invoke_time),
        read.output.integer_or(account, 0), seconds(read.invoke_time));
  }
  return explained_changes >= min_explained_changes ? jump : "";
}

}  // namespace faultrig
