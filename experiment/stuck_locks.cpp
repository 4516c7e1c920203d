#include "experiment/stuck_locks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <string>
#include <vector>

#include "experiment/suspicion.hpp"
#include "harness/client.hpp"
#include "harness/run/service.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

// Returns the operations in order of invocation, except that a delayed acquire comes after those
// that got a lower token of its lock.
std::vector<const Operation*> in_order_of_grants(std::span<const Operation> operations) {
  std::multimap<Value, const Operation*> grants;  // by token
  std::multimap<std::int64_t, const Operation*> ordered;
  for (const Operation& one : operations) {
    if (one.f == "acquire" && one.outcome == Outcome::ok) {
      grants.emplace(one.output, &one);
    } else {
      ordered.emplace(one.invoked_at, &one);
    }
  }
  std::map<std::optional<Value>, std::int64_t> positions;  // of each lock's previous grant
  for (const auto& [token, grant] : grants) {
    std::int64_t& position = positions[grant->key];
    position = std::clamp(position, grant->invoked_at, grant->completed_at);
    ordered.emplace(position, grant);
  }
  const auto values = std::views::values(ordered);
  return {values.begin(), values.end()};
}

// Follows the operations on one lock, in that order.
class WatchedLock {
 public:
  explicit WatchedLock(const RunRecord& record) : record_(record) {}

  // `last_grant` is the time of the last successful acquire of any lock.
  void add(const Operation& operation, Time last_grant) {
    const std::string error = operation.error.value_or("");
    if (operation.f == "release") {
      if (operation.outcome == Outcome::ok || denies_ownership(error)) add_release(operation);
    } else if (operation.outcome != Outcome::fail) {
      add_acquire(operation);
    } else if (is_lock_refusal(error) && possible_holders_.empty()) {
      if (refusals_.count++ == 0) refusals_.first = operation.invoke_time;
      refusals_.last = operation.invoke_time;
      refusals_.is_server_working = refusals_.is_server_working || last_grant > refusals_.first;
      if (refusals_.second_release != nullptr &&
          refusals_.second_release->completed_at < operation.invoked_at) {
        refusals_.second_release = nullptr;  // it has not helped
      }
    }
  }

  // Returns what was wrong with it, or "".
  std::string symptom() const {
    constexpr int min_refusals = 20;
    constexpr Duration min_time = std::chrono::seconds(2);
    if (!undone_release_.empty()) return undone_release_;
    if (last_holder_.is_nil() || refusals_.count < min_refusals ||
        refusals_.last - free_since_ < min_time || may_have_late_holder()) {
      return "";
    }
    return fmt::format(
        "stayed taken after its release at {}: {} acquires were declined, and none succeeded",
        seconds(free_since_), refusals_.count);
  }

 private:
  // The acquires that were declined while no client should have held the lock.
  struct Refusals {
    int count = 0;
    Time first{}, last{};
    bool is_server_working = false;  // meanwhile it granted another lock, or checked an owner
    const Operation* second_release = nullptr;  // by the last holder, after the last refusal
  };

  void add_release(const Operation& release) {
    const bool is_by_last_holder = release.outcome == Outcome::ok && release.input == last_holder_;
    last_releases_[release.input] = release.invoke_time;
    if (possible_holders_.erase(release.input) > 0) {
      free_since_ = release.invoke_time;
      if (is_by_last_holder) first_release_ = &release;
    } else if (is_by_last_holder) {
      refusals_.second_release = &release;
    } else if (release.outcome != Outcome::ok && refusals_.count > 0) {
      refusals_.is_server_working = true;
    }
  }

  void add_acquire(const Operation& acquire) {
    if (acquire.outcome == Outcome::ok) {
      if (undone_release_.empty() && was_release_undone()) {
        undone_release_ = fmt::format(
            "stayed taken after its release at {} and a restart, until its holder released it "
            "again at {}: {} acquires were declined",
            seconds(first_release_->invoke_time), seconds(refusals_.second_release->invoke_time),
            refusals_.count);
      }
      last_holder_ = acquire.input;
      first_release_ = nullptr;
    } else if (transport_failure_of(acquire.error.value_or("")) == TransportFailure::timed_out) {
      timed_out_acquires_[acquire.input] = acquire.invoke_time;
    }
    possible_holders_.insert(acquire.input);
    refusals_ = {};
  }

  bool was_release_undone() const {
    constexpr int min_refusals = 3;
    if (first_release_ == nullptr || refusals_.second_release == nullptr ||
        refusals_.count < min_refusals || !refusals_.is_server_working ||
        may_arrive_late(last_holder_, first_release_->invoke_time)) {
      return false;
    }
    return std::ranges::any_of(record_.faults, [&](const FaultRecord& fault) {
      return fault.took_effect && fault.kills_nodes() && fault.started < refusals_.last &&
             fault.ended.value_or(Time::max()) > first_release_->invoke_time;
    });
  }

  // Whether an acquire of that owner has timed out, and may still take effect at `time`.
  bool may_arrive_late(const Value& owner, Time time) const {
    constexpr Duration max_delay = std::chrono::seconds(10);
    const auto acquire = timed_out_acquires_.find(owner);
    return acquire != timed_out_acquires_.end() &&
           time < acquire->second + record_.plan.timeout + max_delay;
  }

  // An acquire can take effect after the release that was meant to undo it. Only a release of that
  // owner while the lock was being refused rules that out.
  bool may_have_late_holder() const {
    return std::ranges::any_of(last_releases_, [&](const auto& release) {
      const bool is_ruled_out = refusals_.first < release.second && release.second < refusals_.last;
      return may_arrive_late(release.first, free_since_) && !is_ruled_out;
    });
  }

  const RunRecord& record_;
  std::set<Value> possible_holders_;
  Value last_holder_;
  const Operation* first_release_ = nullptr;                  // of the last holder
  std::map<Value, Time> timed_out_acquires_, last_releases_;  // the latest of each owner
  Time free_since_{};
  Refusals refusals_;
  std::string undone_release_;
};

// The holder of a fenced lock can write or release, and once its lease ends another can acquire.
// Only an acquire whose response was lost can leave a lock to nobody.
std::string describe_stuck_fences(std::span<const Operation> operations, const RunRecord& record) {
  constexpr int min_refusals = 20;
  const Duration min_time = std::clamp<Duration>(record.plan.duration / 4, std::chrono::seconds(4),
                                                 std::chrono::minutes(1));
  std::map<std::optional<Value>, bool> may_have_unknown_holder;
  std::optional<Time> last_success;
  Time last_refusal{};
  int refusals = 0;
  for (const Operation& one : operations) {
    if (one.f == "read") continue;
    if (one.f == "acquire" && one.outcome != Outcome::fail)
      may_have_unknown_holder[one.key] = one.outcome == Outcome::info;
    if (one.outcome == Outcome::ok) {
      last_success = one.invoke_time;
      refusals = 0;
    } else if (one.f == "acquire" && is_lock_refusal(one.error.value_or(""))) {
      last_refusal = one.invoke_time;
      ++refusals;
    }
  }
  if (!last_success || refusals < min_refusals || last_refusal - *last_success < min_time ||
      std::ranges::all_of(may_have_unknown_holder | std::views::values, std::identity())) {
    return "";
  }
  return fmt::format("no acquire, write or release succeeded after {}: {} acquires were declined",
                     seconds(*last_success), refusals);
}

}  // namespace

std::string describe_stuck_lock(std::span<const Operation> operations, const RunRecord& record) {
  if (record.plan.workload != "lock" || !record.plan.workload_script.empty()) return "";
  std::map<Value, WatchedLock> locks;
  Time last_grant{};
  for (const Operation* next : in_order_of_grants(operations)) {
    const Operation& operation = *next;
    if (operation.f == "acquire" && operation.outcome == Outcome::ok) {
      last_grant = operation.invoke_time;
    }
    WatchedLock& lock = locks.try_emplace(operation.key.value_or(Value()), record).first->second;
    lock.add(operation, last_grant);
  }
  for (const auto& [key, lock] : locks) {
    const std::string symptom = lock.symptom();
    if (!symptom.empty()) return fmt::format("lock {} {}", printable(key.to_string()), symptom);
  }
  return "";
}

void doubt_stuck_locks(std::span<const Operation> operations, const RunRecord& record,
                       Verdict& verdict) {
  if (record.simulation || !record.plan.has_own_nodes()) return;
  const bool is_fencing = record.plan.workload == "fencing" && record.plan.workload_script.empty();
  const std::string symptom = is_fencing ? describe_stuck_fences(operations, record)
                                         : describe_stuck_lock(operations, record);
  if (!symptom.empty()) add_doubt(verdict, {UnknownCause::undecided, possible_anomaly}, symptom);
}

}  // namespace faultrig
