#include "harness/run/recovery.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/node/message.hpp"
#include "harness/plan/clock_speed.hpp"
#include "harness/plan/failure_policy.hpp"
#include "harness/plan/plan.hpp"
#include "harness/run/service.hpp"

namespace faultrig {

Duration recovery_timeout(const FailurePolicy& policy, const RunPlan& plan) {
  const Duration fast = clock_speed(plan) > 1 ? fast_recovery_time : Duration{};
  if (policy.recovery_timeout.count() > 0) return fast + policy.recovery_timeout;
  if (!confirms_liveness(plan)) return fast_recovery_time;
  return fast + std::max<Duration>({std::chrono::minutes(1), plan.settle, plan.ready});
}

std::string recovery_failure(const RecoveryRecord& recovery) {
  if (!recovery.failed_starts.empty()) {
    const std::string& cause = recovery.failed_starts.front().cause;
    return fmt::format("{}{}{}", failed_start_name, cause.empty() ? "" : ": ", cause);
  }
  if (!recovery.pending_changes.empty()) {
    const bool joins = recovery.pending_changes.front().change == MemberChange::add;
    return joins ? "a node cannot join" : "a node cannot leave";
  }
  if (!recovery.not_listening.empty()) return "a node refuses connections";
  if (!recovery.unresponsive.empty()) return "a node does not respond";
  if (recovery.unserved_since) return "no request is served";
  if (!recovery.refusing.empty()) return "a node refuses requests";
  if (!recovery.without_updates.empty()) return std::string(no_updates_name);
  return recovery.late.empty() ? "" : "a node serves again too late";
}

bool shows_service(const Event& event) {
  if (event.type != EventType::fail) return event.type == EventType::ok;
  if (!event.error) return true;
  const std::string_view code = error_prefix(*event.error);
  return !is_refusal(*event.error) && !transport_failure_of(*event.error) && code != cut_off_word &&
         code != error_name(static_cast<std::int64_t>(ErrorCode::timeout));
}

std::string starvation_during(Duration length, Duration cpu_wait, Duration stalled) {
  const auto whole_seconds = [](Duration time) {
    return std::chrono::round<std::chrono::seconds>(time).count();
  };
  if (stalled * 4 > length) {
    return fmt::format("faultrig itself did not run for {} of {} s", whole_seconds(stalled),
                       whole_seconds(length));
  }
  if (cpu_wait * 2 > length) {
    return fmt::format("a thread waited for a processor for {} of {} s", whole_seconds(cpu_wait),
                       whole_seconds(length));
  }
  return "";
}

}  // namespace faultrig
