// When faults are injected: generators of nemesis operations, random or scripted.
//
// Each stream of faults repeats start, optional steps, and stop, with random gaps and lengths.
// Streams are independent, so their faults overlap. Times count from the first operation,
// begin-faults. They are drawn in advance, in whole milliseconds, from the stream's own random
// numbers, and do not depend on the clients. So a seed reproduces a schedule, and a script can
// state it exactly. The exception is a stream that waits for the system to be available
// (harness/generators/run_facts.hpp), which postpones its next fault and all later ones.
//
// At the same instant, stops come before steps, and steps before starts. Further ties go to the
// fault that started first. A script recorded from a random schedule thus runs in the same order.
//
// Cost: a discarded offer costs no more than building its operation. Source:
// jepsen/nemesis/combined.clj (a flip-flop for each family, staggered by 0 .. 2 * interval).
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/generators/generator.hpp"
#include "nemesis/fault.hpp"
#include "nemesis/triggers.hpp"

namespace faultrig {

// A repeating cycle that a run's streams share: a `busy` period with faults, and then a `calm` one
// without any, in which the system can recover.
struct Tides {
  std::chrono::milliseconds busy{};
  std::chrono::milliseconds calm{};  // zero: there are no calm periods
  friend bool operator==(const Tides&, const Tides&) = default;
};

// A fixed first fault, which a stream injects before its random ones.
struct OpeningFault {
  FaultOrder order;
  std::chrono::milliseconds length{};
  friend bool operator==(const OpeningFault&, const OpeningFault&) = default;
};

// One stream of the random schedule, which draws each fault from `choices`. If these belong to
// several families, the families take turns. A fault that should keep a majority but cannot lasts a
// third as long, or an eighth with one or two nodes, where that is true of nearly all faults.
struct FaultStreamOptions {
  std::string family;                         // empty: each choice has its own
  std::vector<FaultOrder> choices;            // at least one; slots are set by the schedule
  std::chrono::milliseconds first{1'000};     // mean time of the first fault, +-50 %
  std::chrono::milliseconds interval{1'500};  // mean gap, uniform in 0 .. twice that
  std::chrono::milliseconds duration{2'500};  // mean length, uniform in 0.4 .. 1.6 of that
  int nodes = 1;          // the cluster's size, and a rolling restart's steps; >= 1
  std::string slot = {};  // unique among the streams; empty: the family
  Tides tides = {};
  bool waits = false;             // each fault waits for availability, if the run tracks it
  bool waits_if_starved = false;  // otherwise, it waits only while uptime is very low
  std::optional<OpeningFault> opening = {};
  Trigger trigger = {};
  // Each of these is drawn before any kind of its family repeats.
  std::vector<std::string> required_kinds = {};
  friend bool operator==(const FaultStreamOptions&, const FaultStreamOptions&) = default;
};

// A nemesis operation, with its time after begin-faults.
struct TimedOrder {
  Time at{};
  std::string f;
  Value value;
  friend bool operator==(const TimedOrder&, const TimedOrder&) = default;
};
using TimedOrders = std::vector<TimedOrder>;  // ascending

// A time after begin-faults in which no random fault starts.
struct QuietPeriod {
  Time from{}, to{};
  Duration restart_time{};  // kills stop this much earlier
};

// Returns an endless generator of random faults from at least one stream. No stream starts while
// the run checks its setup, or during `quiet`. The faults in `fixed` keep their times. Triggers are
// ignored if `triggers` is null.
GeneratorPtr random_schedule(const std::vector<FaultStreamOptions>& streams, const Random& random,
                             std::shared_ptr<TriggerLog> triggers = nullptr,
                             const std::vector<TimedOrders>& fixed = {}, QuietPeriod quiet = {});
// The operations of a fault that starts when its trigger first fires after its scheduled time.
struct TriggeredOrders {
  TimedOrders orders;
  Trigger trigger;
};
// Returns a generator of the given faults, which ends after the last operation. Triggers are
// ignored if `triggers` is null.
GeneratorPtr scripted_schedule(const std::vector<TimedOrders>& occurrences,
                               const std::vector<TriggeredOrders>& triggered = {},
                               std::shared_ptr<TriggerLog> triggers = nullptr);

// Returns the start, step and stop operations of one fault that begins at `at` and lasts `length`.
TimedOrders occurrence(const FaultOrder& order, const std::string& family,
                       std::chrono::milliseconds at, std::chrono::milliseconds length, int nodes);

}  // namespace faultrig
