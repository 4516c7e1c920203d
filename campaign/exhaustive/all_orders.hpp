// Exhaustive search: reduces a plan to a small run, and checks that run in every order, that is, in
// every interleaving of its steps.
#pragma once

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "campaign/campaign.hpp"
#include "experiment/simulated_run.hpp"
#include "harness/sim/order.hpp"

namespace faultrig {

// The maximum number of disruptions in one interleaving.
struct OrderBounds {
  int crashes = 0;
  int timers = 0;  // timers that fire while messages are in flight
};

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
class OrderTree final : public sim::Chooser {
 public:
  static constexpr std::size_t max_steps = 512;  // per interleaving

  explicit OrderTree(OrderBounds bounds) : bounds_(bounds) {}

  std::optional<sim::OrderStep> choose(std::span<const sim::OfferedStep> offered) override;
  void note(const sim::StepOutcome& outcome) override;

  // Why the current run was abandoned.
  enum class Drop {
    none,
    seen,      // every continuation is equivalent to an earlier run
    too_long,  // it has more than `max_steps`
    differs,   // the same steps had a different result than before: see difference()
  };
  Drop drop() const { return drop_; }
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

  Level level_behind(std::span<const sim::OfferedStep> offered) const;
  void find_races(std::size_t second);
  void reverse(std::size_t first, std::size_t second);
  void differ(std::string what);

  OrderBounds bounds_;
  std::vector<Level> levels_;
  std::size_t depth_ = 0;  // steps of this run so far
  Drop drop_ = Drop::none;
  std::string difference_;
};

// How far the search got among the interleavings with at most `crashes` crashes.
struct OrdersCovered {
  int crashes = 0;
  std::uint64_t orders = 0;    // interleavings that were run to their end and checked
  std::uint64_t too_long = 0;  // interleavings that were abandoned for having too many steps
  bool is_finished = false;    // none is left, and none was too long
};

// Runs a small plan in every interleaving and checks each like a normal run. It starts without
// crashes and allows one more at a time, so a counterexample has the fewest crashes, and a search
// that ends early has still completed some bound. Requires a simulation runner for a plan from
// `small_run`.
//
// Cost: one simulated run per interleaving, on one thread. Their number grows exponentially with
// operations, nodes and bounds.
class ExhaustiveStrategy final : public Strategy {
 public:
  ExhaustiveStrategy(const Runner& runner, OrderBounds bounds, std::uint64_t max_runs)
      : plan_(runner.experiment().plan), bounds_(bounds), max_runs_(max_runs) {}

  CampaignRules rules() const override { return {max_runs_, true, false}; }
  std::vector<RunRequest> next_batch(Tally& tally) override;
  RunRole inspect(std::size_t index, Trial& trial) override;
  bool learn(std::size_t, const RunResult&) override { return difference_.empty(); }
  std::string doubt() const override;

  const std::vector<OrdersCovered>& covered() const { return covered_; }
  std::uint64_t runs() const { return runs_; }  // including redundant interleavings
  // Describes how two runs that should have been equal differed, which ends the search; else empty.
  const std::string& difference() const { return difference_; }

 private:
  const RunPlan& plan_;
  OrderBounds bounds_;
  std::uint64_t max_runs_;
  std::optional<OrderTree> tree_;  // for the last entry of `covered_`
  std::vector<OrdersCovered> covered_;
  std::uint64_t runs_ = 0;
  std::string difference_;
  // an update succeeded in some interleaving, so the search is not vacuous
  bool has_changed_ = false;
};

// A simulation that is small enough to run in every interleaving. It has a few operations, which
// start once the system is ready, and no faults except the crashes that the search chooses.
struct SmallRun {
  ReadySimulation ready;                // its plan lacks only the steps of an interleaving
  std::vector<std::string> operations;  // as seen in one interleaving: "c1 write 3"
};

// Reduces a simulation to this many operations; a script keeps all of its own. Three reads of three
// keys would show nothing, so unless `keeps_seed` is set, it looks for a seed whose operations
// update and read the same key. Throws UsageError. Cost: a few dozen short runs.
SmallRun small_run(const ReadySimulation& asked, int operations, OrderBounds bounds,
                   bool keeps_seed);

}  // namespace faultrig
