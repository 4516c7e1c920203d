// Clock faults: what one of them does to the clock of a node, and how several on one node combine.
//
// Each active fault shifts the clock by some amount. The clock shows the sum, which is recomputed
// whenever a fault starts or ends. The shift of a drift or a freeze grows while the fault is
// active, and disappears when it ends. A clock has at most one strobe: the latest one wins, and it
// restarts when another fault sets the clock.
//
// The ranges follow Jepsen's nemesis.time: jumps of milliseconds to minutes, and strobes of
// milliseconds to a second.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "checkers/history/event.hpp"
#include "harness/cluster.hpp"
#include "nemesis/fault.hpp"

namespace faultrig {

// One fault's contribution to the error of a node's clock.
struct ClockPush {
  std::chrono::nanoseconds jump{};
  std::int64_t drift_ppm = 0;
  std::chrono::nanoseconds period{};  // if nonzero, the jump is a strobe with this period
  bool freezes = false;
  Time since{};  // when the drift or the freeze began

  // Returns the setting that continues this fault from `now`, including its offset so far.
  ClockSetting at(Time now) const;
  // Returns how far the fault has shifted the clock by `now`. For a strobe, that is its amplitude.
  std::chrono::nanoseconds reach(Time now) const;
  // Returns whether the effect is measurable immediately, unlike that of a drift or a freeze.
  bool shows_at_once() const { return jump.count() != 0; }
};

// Combines the settings of two faults on the same clock.
ClockSetting operator+(const ClockSetting& a, const ClockSetting& b);

// Returns the shift caused by a fault that starts at `since`. `kind` must be in the clock family.
ClockPush clock_push(std::string_view kind, const Amounts& given, Time since);
// Describes a clock fault, as in "clocks 512 ms ahead" or "clocks 1000 ppm too slow".
std::string clock_words(std::string_view kind, const Amounts& given);
// Formats a measured offset as evidence, as in "2.500 ms ahead" or "0.010 ms behind".
std::string offset_words(std::chrono::nanoseconds offset);

}  // namespace faultrig
