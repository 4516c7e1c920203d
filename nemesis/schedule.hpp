// When faults are injected: generators of nemesis operations, random or scripted.
//
// Idea: each stream is its own endless start, (steps,) stop, start ... with random gaps and
// lengths; streams know nothing of each other, so faults overlap. Times are drawn ahead, in whole
// milliseconds, from the stream's own chance and do not depend on what clients do: a seed repeats a
// schedule, and a script can say it exactly. The first operation, begin-faults, fixes the instant
// that times count from. A stream that waits for service is the exception: its next strike comes
// when the system can bear one (harness/generators/run_facts.hpp), and all that follows is as
// much later. Cost: an offer that is thrown away costs no more than its operation. Source:
// jepsen/nemesis/combined.clj (flip-flop a family, staggered 0 .. 2 * interval).
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/generators/generator.hpp"
#include "nemesis/fault.hpp"
#include "nemesis/waits.hpp"

namespace faultrig {

// The faults of a run come and go together: `busy`, then `calm` for as long as that, and again.
// Nothing is active in the calm, so that the system can recover.
struct Tides {
  std::chrono::milliseconds busy{};
  std::chrono::milliseconds calm{};  // zero: none
  friend bool operator==(const Tides&, const Tides&) = default;
};

// What a stream strikes with before chance decides.
struct OpeningFault {
  FaultOrder order;
  std::chrono::milliseconds length{};
  friend bool operator==(const OpeningFault&, const OpeningFault&) = default;
};

// One stream of the random schedule: every time one of `choices` is drawn. Where they are of
// several families, these take turns. An order that is to keep a majority and cannot is over in a
// third of the time; in an eighth with one or two nodes, where nearly all are such.
struct FaultStreamOptions {
  std::string family;                         // empty: each choice has its own
  std::vector<FaultOrder> choices;            // at least one; slots are set by the schedule
  std::chrono::milliseconds first{1'000};     // mean instant of the first strike, +-50 %
  std::chrono::milliseconds interval{1'500};  // mean gap, uniform in 0 .. twice that
  std::chrono::milliseconds duration{2'500};  // mean length, uniform in 0.4 .. 1.6 of that
  int nodes = 1;                              // a rolling restart takes as many steps; 1 or more
  std::string slot = {};                      // its own among the streams; empty: the family
  Tides tides = {};
  bool waits = false;             // until clients are served, where the run watches that
  bool waits_if_starved = false;  // otherwise, only while they have been served too little
  std::optional<OpeningFault> opening = {};
  Trigger trigger = {};
  friend bool operator==(const FaultStreamOptions&, const FaultStreamOptions&) = default;
};

// An operation at an instant after begin-faults.
struct TimedOrder {
  Time at{};
  std::string f;
  Value value;
  friend bool operator==(const TimedOrder&, const TimedOrder&) = default;
};
using TimedOrders = std::vector<TimedOrder>;  // ascending

// Occurrences at one instant have an order: what ends, what goes on, what starts, and within each
// the one that started first. So a script of what a random schedule did does it in the same order.

// A time after begin-faults in which no random fault starts.
struct QuietPeriod {
  Time from{}, to{};
};

// Endless. Requires at least one stream. No stream starts while the run checks its setup. The
// occurrences in `fixed` keep their times.
// Both schedules ignore triggers if `triggers` is null.
GeneratorPtr random_schedule(const std::vector<FaultStreamOptions>& streams, const Random& random,
                             std::shared_ptr<TriggerLog> triggers = nullptr,
                             const std::vector<TimedOrders>& fixed = {}, QuietPeriod quiet = {});
// An occurrence that starts at the first firing of its trigger after its own time.
struct TriggeredOrders {
  TimedOrders orders;
  Trigger trigger;
};
// Ends after the last order.
GeneratorPtr scripted_schedule(const std::vector<TimedOrders>& occurrences,
                               const std::vector<TriggeredOrders>& triggered = {},
                               std::shared_ptr<TriggerLog> triggers = nullptr);

// One occurrence of a fault from `at` for `length`: its start, its steps and its stop.
TimedOrders occurrence(const FaultOrder& order, const std::string& family,
                       std::chrono::milliseconds at, std::chrono::milliseconds length, int nodes);

}  // namespace faultrig
