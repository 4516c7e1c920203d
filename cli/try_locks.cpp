#include "cli/try_locks.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/run/operation_errors.hpp"

namespace faultrig {

void LockHandovers::on_event(const Event& event) {
  if (event.type == EventType::invoke) {
    owner_ = event.value;
    return;
  }
  ++requests_;
  Lock& lock = locks_[event.key.value_or(Value())];
  if (event.f == "release") {
    if (lock.last_holder == owner_) lock.is_held = false;
    if (event.type == EventType::ok || denies_ownership(event.error.value_or(""))) {
      lock.holders.erase(owner_);
    }
    return;
  }
  const bool was_held_by_other = !lock.last_holder.is_nil() && lock.last_holder != owner_;
  if (event.type == EventType::fail) {
    const bool is_declined = is_lock_refusal(event.error.value_or(""));
    has_refused_ = has_refused_ || is_declined;
    if (is_declined && was_held_by_other && lock.holders.empty()) ++refusals_of_released_;
    return;
  }
  lock.holders.insert(owner_);
  if (event.type != EventType::ok) return;
  if (was_held_by_other) ++handovers_;
  if (was_held_by_other && lock.is_held) has_granted_held_lock_ = true;
  lock.last_holder = owner_;
  lock.is_held = true;
}

bool LockHandovers::has_seen_enough() const {
  constexpr int min_handovers = 3, max_requests = 120;
  return (handovers_ >= min_handovers && has_refused_ && requests_ >= max_requests / 2) ||
         requests_ >= max_requests || !problem().empty();
}

std::string LockHandovers::problem() const {
  if (has_granted_held_lock_) {
    return "A lock was granted while another owner held it. Check the fields that hold {key} and "
           "{owner}, and that a refusal has status 409 or one in `client.refusals`. If its lease "
           "may have expired, use the workload `fencing`.";
  }
  constexpr int min_refusals = 10;
  if (refusals_of_released_ < min_refusals * std::max(handovers_, 1)) return "";
  return fmt::format(
      "Locks stay taken: {} acquires were declined after the holder's release. "
      "Check the method, the path and the fields of `client.release`.",
      refusals_of_released_);
}

}  // namespace faultrig
