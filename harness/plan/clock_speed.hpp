// What a plan with fast clocks (`local.speed`) means for the timeouts of its run.
#pragma once

#include <chrono>

#include "harness/plan/plan.hpp"

namespace faultrig {

inline constexpr int max_clock_speed = 50;

// How many times as fast as real time the run's clock is. Throws UsageError.
inline int clock_speed(const RunPlan& plan) {
  return static_cast<int>(
      backend_options(plan, plan.backend).integer("speed", 1, 1, max_clock_speed));
}

// Returns the startup timeout on the run's clock. Fast clocks do not make programs start sooner, so
// it is scaled to stay the same in real time.
inline std::chrono::milliseconds ready_timeout(const RunPlan& plan) {
  return plan.ready * clock_speed(plan);
}

// A run that is not over this long after healing continues at normal speed. Its recovery timeout is
// longer by as much, so the system has had all of that timeout at normal speed before it is blamed.
inline constexpr std::chrono::seconds fast_recovery_time{15};

// The real time for which clocks stay fast after they were told to slow down.
inline constexpr std::chrono::milliseconds slow_down_notice{100};

// Returns whether the run waits out the full recovery timeout at normal clock speed. With
// `local.confirm = false` it keeps its fast clocks and by default waits only `fast_recovery_time`,
// so its liveness findings may be wrong.
inline bool confirms_liveness(const RunPlan& plan) {
  return backend_options(plan, plan.backend).boolean("confirm", true);
}

}  // namespace faultrig
