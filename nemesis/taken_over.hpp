// Lets a new fault schedule replace the current one in the middle of a run.
//
// The new schedule covers the whole run, and must agree with the old one on the faults that have
// already started. That many of its starts are skipped, and their steps and stops are mapped to the
// slots that those faults already have.
#pragma once

#include <functional>
#include <optional>

#include "harness/generators/generator.hpp"

namespace faultrig {

// Returns a replacement schedule, or nullopt to keep the current one.
using NextSchedule = std::function<std::optional<GeneratorPtr>(Time now)>;
// The longest time between two calls of a NextSchedule.
inline constexpr Duration next_schedule_poll_interval = std::chrono::milliseconds(20);

// Returns a generator that follows `schedule` until `next` supplies a replacement. It is never
// exhausted, because one may still come.
GeneratorPtr replaceable_schedule(GeneratorPtr schedule, NextSchedule next);

}  // namespace faultrig
