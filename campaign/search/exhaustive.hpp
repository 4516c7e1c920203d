// Exhaustive search: reduces a plan to a small run, and checks that run in every order, that is, in
// every interleaving of its steps.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "campaign/campaign.hpp"
#include "campaign/search/order_tree.hpp"
#include "experiment/simulated_run.hpp"

namespace faultrig {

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
// `make_small_run`.
//
// Cost: one simulated run per interleaving, on one thread. Their number grows exponentially with
// operations, nodes and bounds.
class ExhaustiveStrategy final : public Strategy {
 public:
  ExhaustiveStrategy(const Runner& runner, OrderBounds bounds, std::uint64_t max_runs)
      : plan_(runner.experiment().plan), bounds_(bounds), max_runs_(max_runs) {}

  CampaignRules rules() const override { return {max_runs_, true, false}; }
  // Returns one run for the next interleaving, or none if the search is over. It resets `tally`
  // whenever it allows one more crash, and finally counts valid runs as unknown if no update ever
  // succeeded.
  std::vector<RunRequest> next_batch(Tally& tally) override;
  // Counts the interleaving, and writes its steps into the trial's plan if it is invalid. Returns
  // `abandoned` if it was redundant, nondeterministic, or too long without showing an anomaly.
  RunRole inspect(std::size_t index, Trial& trial) override;
  // Returns false, which ends the search, once the system has behaved nondeterministically.
  bool learn(std::size_t, const RunResult&) override { return difference_.empty(); }
  // Reports the search as incomplete if some interleavings were not explored.
  std::optional<CampaignDoubt> doubt() const override;

  // Returns the search's progress for each limit on crashes that it has begun, from 0 upward.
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
SmallRun make_small_run(const ReadySimulation& asked, int operations, OrderBounds bounds,
                        bool keeps_seed);

}  // namespace faultrig
