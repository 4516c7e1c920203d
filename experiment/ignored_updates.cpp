#include "experiment/ignored_updates.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "checkers/invariants/convergence.hpp"
#include "experiment/suspicion.hpp"
#include "harness/run/operation_errors.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

// A holder may get its old token again, as long as others can have the lock in between. A reentrant
// lock takes as many releases as acquires, so owners that may have acquired it twice do not count.
std::string describe_ignored_releases(std::span<const Operation> operations) {
  constexpr int min_repeats = 4, min_refusals = 20;
  struct Lock {
    std::set<Value> holders, nested;
    std::optional<std::pair<Value, Value>> last_grant;  // its owner and token
    int repeats = 0, refusals = 0;  // since that first occurred; refusals only while it seemed free
  };
  std::map<Value, Lock> locks;
  for (const Operation& one : operations) {
    const Value key = one.key.value_or(Value());
    Lock& lock = locks[key];
    if (one.f == "release") {
      if (one.outcome == Outcome::ok) lock.holders.erase(one.input);
      continue;
    }
    if (one.outcome == Outcome::fail) {
      if (lock.holders.empty() && is_lock_refusal(one.error.value_or(""))) {
        ++lock.refusals;
      }
      continue;
    }
    if (!lock.holders.insert(one.input).second || one.outcome != Outcome::ok) {
      lock.nested.insert(one.input);
    }
    const std::pair grant(one.input, one.output);
    if (std::exchange(lock.last_grant, grant) != grant || lock.nested.contains(one.input)) {
      lock.repeats = lock.refusals = 0;
    } else if (++lock.repeats >= min_repeats && lock.refusals >= min_refusals) {
      return fmt::format(
          "releases seem to have no effect: lock {} gave its holder the same token after {} of "
          "them, and declined all other clients; check the `release` request",
          printable(key.to_string()), lock.repeats);
    }
  }
  return "";
}

// A merge of replicas may bring deleted elements back, but not all of them.
std::string describe_ignored_deletions(std::span<const Operation> operations) {
  constexpr int min_deletions = 5;
  std::map<Value, std::set<Value>> added, deleted;
  int deletions = 0;
  bool has_final_read = false;
  for (const Operation& one : operations) {
    if (one.outcome != Outcome::ok || !one.key) continue;
    if (one.f == "add") added[*one.key].insert(one.input);
    if (one.f == "delete" && !added[*one.key].empty()) {
      deleted[*one.key].merge(added[*one.key]);
      ++deletions;
    }
    if (one.f != final_read || !one.output.is_list() || !deleted.contains(*one.key)) continue;
    has_final_read = true;
    const std::set<Value> left(one.output.as_list().begin(), one.output.as_list().end());
    if (!std::ranges::includes(left, deleted.at(*one.key))) return "";
  }
  if (!has_final_read || deletions < min_deletions) return "";
  return fmt::format("none of {} acknowledged deletions removed an element from a cart", deletions);
}

// Another node may learn of a commit late, so only the one that acknowledged it has to list it.
std::string describe_ignored_commits(std::span<const Operation> operations) {
  constexpr Duration min_delay = std::chrono::seconds(2);
  struct Log {
    std::optional<Time> committed, listed;  // when each first happened
    bool is_overdue = false;
  };
  std::map<std::pair<std::string, Value>, Log> logs;  // by node and key
  constexpr int min_empty_listings = 50;  // for logs that are in use for less than that delay
  bool has_listed_any = false;
  int empty_listings = 0;
  for (const Operation& one : operations) {
    if (one.outcome != Outcome::ok || !one.key) continue;
    Log& log = logs[{one.node, *one.key}];
    // Some programs leave out offset 0.
    if (one.f == "commit_offsets" && one.input != Value(0) && !log.committed) {
      log.committed = one.complete_time;
    }
    if (one.f != "list_committed_offsets" || !log.committed) continue;
    if (!one.output.is_nil() && one.output != Value(0)) {  // 0 may stand for a missing key
      has_listed_any = true;
      if (!log.listed) log.listed = one.complete_time;
    } else if (one.output.is_nil() && log.listed && one.invoke_time > *log.listed) {
      return fmt::format("{} listed a committed offset of log {} at {}, but none at {}", one.node,
                         printable(one.key->to_string()), seconds(*log.listed),
                         seconds(one.invoke_time));
    } else if (one.invoke_time > *log.committed + min_delay ||
               (one.invoke_time > *log.committed && ++empty_listings >= min_empty_listings)) {
      log.is_overdue = true;
    }
  }
  const bool is_overdue =
      std::ranges::any_of(logs, [](const auto& log) { return log.second.is_overdue; });
  return is_overdue && !has_listed_any ? "commits were acknowledged, but none was ever listed" : "";
}

// A bank may acknowledge and ignore a transfer without funds, which keeps `transfers` from judging
// its final balances. But the balances cannot stay the same under many transfers that have funds.
std::string describe_ignored_transfers(std::span<const Operation> operations, const RunPlan& plan) {
  constexpr int min_transfers = 20, min_reads = 10;
  if (!plan.workload_options.boolean("check_transfers", false)) return "";
  const Operation* first_read = nullptr;  // of those that show the final balances
  int transfers = 0, reads = 0;           // since then; the reads up to the last transfer
  int recent_reads = 0;
  Time last_transfer{};
  for (const Operation& one : operations) {
    if (one.outcome != Outcome::ok) continue;
    if (one.f == "read" && (first_read == nullptr || one.output != first_read->output)) {
      first_read = &one;
      transfers = reads = recent_reads = 0;
    } else if (one.f == "read") {
      ++recent_reads;
    } else if (first_read != nullptr && one.invoked_at > first_read->completed_at &&
               first_read->output.integer_or(one.input.field_or_nil("from").to_string(), 0) >
                   one.input.integer_or("amount", 0)) {
      ++transfers;
      reads += std::exchange(recent_reads, 0);
      last_transfer = one.invoke_time;
    }
  }
  if (first_read == nullptr || transfers < min_transfers || reads < min_reads ||
      last_transfer - first_read->invoke_time < plan.duration / 4) {
    return "";
  }
  return fmt::format(
      "the balances did not change after {}, although the bank acknowledged {} more transfers for "
      "which the money was there; either it has lost them, or its reads are that stale",
      seconds(first_read->invoke_time), transfers);
}

}  // namespace

void doubt_ignored_updates(std::span<const Operation> operations, const RunRecord& record,
                           Verdict& verdict) {
  const RunPlan& plan = record.plan;
  if (record.simulation || !plan.has_own_nodes() || !plan.workload_script.empty()) return;
  const std::string reason = plan.workload == "lock"    ? describe_ignored_releases(operations)
                             : plan.workload == "cart"  ? describe_ignored_deletions(operations)
                             : plan.workload == "kafka" ? describe_ignored_commits(operations)
                             : plan.workload == "bank"
                                 ? describe_ignored_transfers(operations, plan)
                                 : "";
  if (!reason.empty()) add_doubt(verdict, {UnknownCause::undecided, possible_anomaly}, reason);
}

}  // namespace faultrig
