// `--search` on a deterministic backend: seeds, mixed with runs that stress the system more than
// its plan does, and a count of the behaviour that they have covered (behaviour.hpp).
//
// A search opens with storms: short runs full of faults, the shortest first. Together they cost
// less than one full run, and they find the easy bugs. After that most of the work goes to plain
// seeds, so the bugs that those find take little longer. The rest goes to high load and slow
// networks, which no plain seed has. The shares are fixed, because feedback from earlier runs did
// not help on unseen bugs (docs/search.md).
//
// Runs are chosen in batches of a fixed size, and work is measured by what was simulated rather
// than by a clock, so neither the number of threads nor their timing changes what is tried. Cost: a
// few percent on top of the runs.
#pragma once

#include <array>
#include <chrono>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "campaign/campaign.hpp"
#include "campaign/search/behaviour.hpp"
#include "campaign/seeds.hpp"
#include "harness/plan/plan.hpp"
#include "harness/random.hpp"
#include "nemesis/fault.hpp"
#include "runner/hints/sightings.hpp"
#include "runner/runner.hpp"

namespace faultrig {

// One way of varying the plan, and the share of the search's work that it gets.
struct SearchTactic {
  double length = 1;  // as a fraction of the plan's duration
  // The range from which the maximum latency is drawn; 0 keeps the plan's latency.
  std::chrono::milliseconds low{}, high{};
  double share = 0;    // its fraction of the work after the opening
  double load = 1;     // multiplies the request rate and, if above 1, the number of clients
  int injections = 0;  // the number of faults in a storm; 0 keeps the seed's own faults

  // Returns the length of an equally expensive run at the plan's own load. It shrinks less than the
  // load does, because timers fire regardless.
  double thinned_length() const { return load < 1 ? length * std::sqrt(load) : length; }
};

inline constexpr std::array<SearchTactic, 9> search_tactics = {{
    {1, {}, {}, 0.85},
    {0.04, {}, {}, 0, 1, 4},
    {0.1, {}, {}, 0, 1, 6},
    {0.2, {}, {}, 0, 0.25, 5},
    {0.4, {}, {}, 0, 0.25, 10},
    {0.1, {}, {}, 0.04, 4},
    {0.15, std::chrono::milliseconds(30), std::chrono::milliseconds(80), 0.05},
    {0.1, std::chrono::milliseconds(8), std::chrono::milliseconds(30), 0.03},
    {0.4, std::chrono::milliseconds(80), std::chrono::milliseconds(250), 0.03},
}};

// The indexes in `search_tactics` for the first runs. They are used as long as they stay cheap.
inline constexpr std::array<std::size_t, 5> opening_tactics = {1, 2, 3, 2, 4};

// Schedules the tactics so that each gets its share of the work.
class TacticScheduler {
 public:
  // No run is shorter than the fraction `shortest` of the plan's duration.
  explicit TacticScheduler(double shortest = 0) : shortest_(shortest) {}

  // Returns the index of the next run's tactic. The run is charged the average until `record_work`
  // is called.
  std::size_t next();
  // Records the work, which must be positive, of a finished run of that tactic.
  void record_work(std::size_t way, double work);

 private:
  struct Account {
    double work = 0;
    double runs = 0, under_way = 0;
  };
  // Returns the tactic's `thinned_length`, limited to the range from `shortest_` to 1.
  double length_of(std::size_t way) const;
  // Returns the tactic's mean work per run, estimated from its length until one has finished.
  double mean_work(std::size_t way) const;
  // Returns the tactic that would have the least work, relative to its share, after one more run.
  std::size_t next_by_share() const;

  double shortest_;
  std::size_t opened_ = 0;     // opening runs so far
  double opening_length_ = 0;  // their total length
  std::array<Account, search_tactics.size()> accounts_{};
};

// How one run of a search differs from the plan: its seed, and perhaps a slower network, a shorter
// duration, another load or a storm of faults. All of it can be written into a plan, so the run can
// be reproduced, shrunk and explained.
struct RunVariant {
  std::uint64_t seed = 0;
  std::optional<std::chrono::milliseconds> duration;     // set if it is shorter than the plan's
  std::optional<std::chrono::milliseconds> latency;      // the maximum message latency
  std::optional<std::chrono::milliseconds> first_fault;  // roughly when the first fault starts
  std::vector<Options> faults;  // a nemesis script; if empty, faults are drawn from the seed
  double load = 1;              // as in SearchTactic

  // Returns whether the variant changes nothing in the plan but its seed.
  bool is_plain_seed() const {
    return !duration && !latency && !first_fault && faults.empty() && load == 1;
  }
};

// The variations that a plan and its backend allow.
struct VariantOptions {
  std::chrono::milliseconds shortest_run{5'000};  // shorter runs are not worth starting
  std::chrono::milliseconds shortest_storm{0};    // 0: nodes are too slow to start for storms
  bool allows_load_changes = false;  // whether changing the load is cheap and invalidates no check
  // For each fault family of the plan, a function that draws a fault, complete except for its time.
  std::vector<std::function<FaultOrder(Random&)>> draw_by_family;
  // Sets the latency in a plan; empty if the network must not be changed.
  std::function<void(std::chrono::milliseconds latency, RunPlan&)> slow_down;
};

// Returns the plan `asked` with the variant applied. A slower network or a shorter run turns off
// the progress check, and any change but the seed turns off the limits on latency and errors.
RunPlan plan_of(const RunPlan& asked, const RunVariant& variant, const VariantOptions& means);

// Draws a random variant of the plan according to the tactic.
RunVariant draw_run_variant(const RunPlan& asked, const SearchTactic& way, std::uint64_t seed,
                            const VariantOptions& means, Random random);

// What a search knows about the system and may change in its runs.
struct SearchContext {
  VariantOptions variant_options;
  std::string leader_event;  // the event that a new leader logs; may be empty
  // events that the system can log, to report those never seen
  std::vector<std::string> expected_events;
};

// Returns the context for the runner's experiment, which it borrows.
SearchContext search_context(const Runner& runner);

// The strategy of `--search`. Requires a deterministic backend.
class SearchStrategy : public Strategy {
 public:
  // It makes as many runs as `seeds` has, and its unchanged runs take these seeds in turn. The
  // runner is borrowed.
  SearchStrategy(const Runner& runner, SeedRange seeds, bool stops_at_failure);

  CampaignRules rules() const override { return {seeds_.count(), stops_at_failure_}; }
  std::vector<RunRequest> next_batch(Tally& tally) override;
  // Saves the run's faults, client waits and cost for `learn`. Returns `sample` if it ran the
  // unchanged plan, and otherwise `variant`.
  RunRole inspect(std::size_t index, Trial& trial) override;
  // Adds the run's coverage and cost to the totals. Returns false, which ends the search, if a node
  // behaved nondeterministically.
  bool learn(std::size_t index, const RunResult& result) override;
  // Reports a run that showed the program to be nondeterministic, which ends the search.
  std::optional<CampaignDoubt> doubt() const override {
    if (!nondeterminism_) return std::nullopt;
    return CampaignDoubt{CampaignDoubt::Cause::nondeterminism, nondeterminism_->message()};
  }

  // Returns the cumulative number of coverage features after each run.
  const std::vector<std::uint64_t>& behaviours() const { return behaviours_; }
  std::uint64_t seen_once() const;  // the number of features that exactly one run has shown
  // Returns which events have coincided with which faults and client waits in the runs so far.
  const EventCoverage& sightings() const { return sightings_; }

 private:
  // A run of the current batch, and what it has shown once it has ended.
  struct SearchedRun {
    std::size_t way = 0;  // its index in `search_tactics`
    std::vector<FaultRecord> faults;
    CoverageRecorder notes;
    std::vector<std::pair<Time, Time>> waits;
    double work = 1;  // its cost, in a unit that does not depend on real time
    std::optional<NondeterministicNode> nondeterminism;
  };

  // Draws the next run's variant with the tactic `search_tactics[way]`. Only tactic 0, the
  // unchanged plan, uses up a seed of the range.
  RunVariant next_variant(std::size_t way, const Random& random);

  const RunPlan& plan_;
  SearchContext context_;
  SeedRange seeds_;
  bool stops_at_failure_;
  Random random_;
  std::uint64_t next_seed_;
  std::uint64_t made_ = 0;
  TacticScheduler shares_;
  std::unordered_map<Feature, std::uint64_t> runs_by_feature_;
  EventCoverage sightings_;
  std::vector<SearchedRun> batch_;
  std::vector<std::uint64_t> behaviours_;
  std::optional<NondeterministicNode> nondeterminism_;
};

}  // namespace faultrig
