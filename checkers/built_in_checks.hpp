// The names of the checks that a run can have besides those of its workload. Verdicts are stored
// under these names, and `expect.checker` refers to them. Consistency models are in promises.hpp.
#pragma once

#include <string_view>

namespace faultrig::checks {

inline constexpr std::string_view invariants = "invariants";      // the nodes' invariants hold
inline constexpr std::string_view progress = "progress";          // a healed majority serves
inline constexpr std::string_view convergence = "convergence";    // healed nodes come to agree
inline constexpr std::string_view faults = "faults";              // the faults took effect
inline constexpr std::string_view activity = "activity";          // enough operations succeeded
inline constexpr std::string_view workload = "workload";          // the workload did not fail
inline constexpr std::string_view availability = "availability";  // enough requests got a response
inline constexpr std::string_view service_limits = "service-limits";  // latency, errors, rate
inline constexpr std::string_view crashes = "crashes";                // no process crashed
inline constexpr std::string_view assertions = "assertions";  // the system's SDK assertions hold
inline constexpr std::string_view recovery = "recovery";      // the healed system serves again
inline constexpr std::string_view catch_up = "catch-up";      // no replica stays behind

inline constexpr std::string_view of_every_run[] = {
    invariants, progress, convergence, faults, activity, crashes, assertions, recovery, catch_up};

// Returns whether the check is about liveness (something good happens in time), not safety.
constexpr bool is_about_liveness(std::string_view check) {
  return check == progress || check == convergence || check == recovery || check == catch_up;
}

}  // namespace faultrig::checks
