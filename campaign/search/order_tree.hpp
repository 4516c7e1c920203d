// Enumerates the interleavings of a small run depth first, one per run. It keeps no state of the
// system, so it also works for programs that cannot be copied.
//
// Two steps commute unless they belong to the same node, or one begins an operation and the other
// begins or ends one. Among interleavings that differ only by swapping such steps, just one is run:
// each node gets the same inputs in all of them, and the same operations overlap. If a run has two
// steps that do not commute and could have come in the opposite order, that order is scheduled. A
// step that has been tried stays in the sleep set until a dependent step is taken.
//
// Source: Abdulla, Aronis, Jonsson and Sagonas, "Optimal Dynamic Partial Order Reduction", POPL
// 2014, the algorithm with source sets. Crashes and timers are tried wherever they are not asleep.
// Cost: memory for one run; time quadratic in its steps.
#pragma once

#include <bitset>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/sim/order.hpp"

namespace faultrig {

// The maximum number of disruptions in one interleaving.
struct OrderBounds {
  int crashes = 0;
  int timers = 0;  // timers that fire while messages are in flight
};

// Chooses the steps of successive simulated runs, so that each run is a new interleaving.
class OrderTree final : public sim::Chooser {
 public:
  static constexpr std::size_t max_steps = 512;  // per interleaving

  explicit OrderTree(OrderBounds bounds) : bounds_(bounds) {}

  // Returns the next step: it replays the prefix shared with the previous run, and then picks
  // untried steps. Returns nullopt to abandon the run; `drop` then says why.
  std::optional<sim::OrderStep> choose(std::span<const sim::OfferedStep> offered) override;
  // Records the outcome of the step just taken, and schedules other orders for the steps that race
  // with it. Abandons the run if a replayed step had a different outcome.
  void note(const sim::StepOutcome& outcome) override;

  // Why the current run was abandoned.
  enum class Drop {
    none,
    seen,      // every continuation is equivalent to an earlier run
    too_long,  // it has more than `max_steps`
    differs,   // the same steps had a different result than before: see difference()
  };
  // Returns why the current run was abandoned, or `none` if it was not.
  Drop drop() const { return drop_; }
  // Describes how two runs of the same steps differed, or returns "" if none did.
  const std::string& difference() const { return difference_; }
  std::vector<sim::OrderStep> steps() const;  // the steps of the current run

  // Advances to the next interleaving; call it after every run. Returns false if none is left.
  bool next();

 private:
  // An entry of a sleep set.
  struct Sleeper {
    sim::OrderStep step;
    sim::StepOutcome touched;
  };
  // A state of the run, and the step that is taken from it.
  struct Level {
    std::vector<sim::OfferedStep> offered;
    OrderBounds left;  // the crashes and timers that are still allowed
    std::vector<Sleeper> asleep;
    std::vector<sim::OrderStep> to_try;
    sim::OrderStep taken;
    std::optional<sim::StepOutcome> outcome;  // once it has been taken
    sim::StepOutcome of_all;        // the step's outcome, merged over the crash points tried so far
    std::bitset<max_steps> before;  // the steps that happen before it
  };

  // Builds the state after the last step, with its sleep set and the first steps to try.
  Level next_level(std::span<const sim::OfferedStep> offered) const;
  // Computes which steps happen before step `second`, and calls `reverse` for each that races it.
  void find_races(std::size_t second);
  // Schedules a step at level `first` that lets `second` go first, unless one is scheduled or
  // asleep.
  void reverse(std::size_t first, std::size_t second);
  // Abandons the current run as nondeterministic, with `what` as the explanation.
  void note_nondeterminism(std::string what);

  OrderBounds bounds_;
  std::vector<Level> levels_;
  std::size_t depth_ = 0;  // steps of this run so far
  Drop drop_ = Drop::none;
  std::string difference_;
};

}  // namespace faultrig
