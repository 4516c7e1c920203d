// Exhaustive search: reduces a plan to a small run, and checks that run in every order.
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

// All orders of a small run, one run after the other: depth first, without keeping any state of the
// system, so that it serves programs that cannot be copied.
//
// Two steps commute unless they are of one node, or one begins an operation and the other begins or
// ends one. Only one order is run among those that differ by such swaps: every node is handed the
// same in all of them, and clients see the same operations overlap. Where a run shows two steps
// that do not commute and might have come the other way round, that way is put on the list; a step
// that has been tried sleeps until something happens that concerns it.
//
// Source: Abdulla, Aronis, Jonsson and Sagonas, "Optimal Dynamic Partial Order Reduction", POPL
// 2014, the algorithm with source sets. Crashes and timers are tried wherever they do not sleep.
// Cost: memory for one run; time quadratic in its steps.

struct OrderBounds {
  int crashes = 0;
  int timers = 0;  // that fire while messages are under way
};

class OrderTree final : public sim::Chooser {
 public:
  static constexpr std::size_t max_steps = 512;  // of an order

  explicit OrderTree(OrderBounds bounds) : bounds_(bounds) {}

  std::optional<sim::OrderStep> choose(std::span<const sim::OfferedStep> offered) override;
  void note(const sim::StepOutcome& outcome) override;

  // Why the run was dropped.
  enum class Drop {
    none,
    seen,      // whatever could follow is the same as an earlier run
    too_long,  // it has more than `max_steps`
    differs,   // the same steps led to something else than before: see difference()
  };
  Drop drop() const { return drop_; }
  const std::string& difference() const { return difference_; }
  std::vector<sim::OrderStep> steps() const;  // of the run

  // After every run. False when no order is left.
  bool next();

 private:
  struct Sleeper {
    sim::OrderStep step;
    sim::StepOutcome touched;
  };
  // A state of the run, and the step that is taken from it.
  struct Level {
    std::vector<sim::OfferedStep> offered;
    OrderBounds left;
    std::vector<Sleeper> asleep;
    std::vector<sim::OrderStep> to_try;
    sim::OrderStep taken;
    std::optional<sim::StepOutcome> outcome;  // once it has been taken
    sim::StepOutcome of_all;                  // with any crash point so far
    std::bitset<max_steps> before;            // the steps that have to come before it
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

// A small run in every order, each checked as a whole run is: first without a crash, then with one
// more at a time. So a find has the fewest crashes, and a search that is ended early has finished
// something.
//
// Cost: one simulated run an order, on one thread. Their number grows exponentially with
// operations, nodes and bounds.

// The orders with up to so many crashes.
struct OrdersCovered {
  int crashes = 0;
  std::uint64_t orders = 0;    // that were run to their end and checked
  std::uint64_t too_long = 0;  // that were given up
  bool is_finished = false;    // none is left, and none was given up
};

// Requires the runner of a simulation whose plan has been made small, as below.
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
  std::uint64_t runs() const { return runs_; }  // also those that turned out to be no new order
  // Between two runs that should have been the same; it ends the search.
  const std::string& difference() const { return difference_; }

 private:
  const RunPlan& plan_;
  OrderBounds bounds_;
  std::uint64_t max_runs_;
  std::optional<OrderTree> tree_;  // of the last of `covered_`
  std::vector<OrdersCovered> covered_;
  std::uint64_t runs_ = 0;
  std::string difference_;
  bool has_changed_ = false;  // a change succeeded in some order, so something could go wrong
};

// From a plan to one that is small enough to be run in every order: a few operations, no fault but
// the crashes of the order, begun when the system serves.
//
// Three reads of three keys would show nothing, so some seeds are tried, and the first is taken
// whose operations change and read the same thing. Cost: some dozen short runs.

struct SmallRun {
  ReadySimulation ready;                // its plan has all of an order but the steps
  std::vector<std::string> operations;  // as they are in one order: "c1 write 3"
};

// The operations of a script stay, however many they are. So does the seed where `keeps_seed`.
// Throws UsageError.
SmallRun small_run(const ReadySimulation& asked, int operations, OrderBounds bounds,
                   bool keeps_seed);

}  // namespace faultrig
