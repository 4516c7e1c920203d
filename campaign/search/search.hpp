// `--search` on a deterministic backend: seeds, mixed with runs that stress the system more than
// its plan does, and a count of the behaviour that they have covered (behaviour.hpp).
//
// Runs are chosen in batches of one size, so neither the number of threads nor their timing changes
// what is tried. Cost: some percent of the runs.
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

// The tactics by which a search makes a run, and how it divides its work among them.
//
// A search opens with storms: short runs full of faults, the shortest first. Together they cost
// less than one whole run, and they find the easy bugs. From then on most of the work goes to seeds
// as they are, so that whatever these find takes little longer. The rest is for crowds of clients
// and slow networks, which no seed has. The shares are fixed, because feedback from earlier runs
// did not pay on unseen bugs (docs/search.md).
//
// Work is counted by what was simulated and not by a clock, so a search repeats. Cost: nothing.

struct SearchTactic {
  double length = 1;  // as a part of the plan's duration
  // Between these lies the longest latency; 0: as the plan has it.
  std::chrono::milliseconds low{}, high{};
  double share = 0;    // of the work after the opening
  double load = 1;     // times as many requests as the plan has; above 1, as many clients as well
  int injections = 0;  // faults of a storm; 0: those that the seed draws

  // With the plan's load, a run of this length costs about as much: timers go on in any case.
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

// The ways of the first runs, as far as they are cheap.
inline constexpr std::array<std::size_t, 5> opening_tactics = {1, 2, 3, 2, 4};

class WorkShares {
 public:
  // No run is shorter than this part of the plan's duration.
  explicit WorkShares(double shortest = 0) : shortest_(shortest) {}

  // Whose turn it is. Such a run counts as an average one until its work is known.
  std::size_t next();
  void note(std::size_t way, double work);  // of a run that has ended; above 0

 private:
  struct Account {
    double work = 0;
    double runs = 0, under_way = 0;
  };
  double length_of(std::size_t way) const;
  double mean_work(std::size_t way) const;
  std::size_t next_by_share() const;

  double shortest_;
  std::size_t opened_ = 0;     // runs of the opening
  double opening_length_ = 0;  // of all of them
  std::array<Account, search_tactics.size()> accounts_{};
};

// One run as a search asks for it: a seed, perhaps with a slower network, a shorter run, another
// load or a storm of faults. All of it has a place in a plan, from which the run can be repeated,
// shrunk and explained.

struct RunVariant {
  std::uint64_t seed = 0;
  std::optional<std::chrono::milliseconds> duration;  // where it is shorter than the plan's
  std::optional<std::chrono::milliseconds> latency;   // of the slowest messages
  std::optional<std::chrono::milliseconds> first;     // about when faults begin
  std::vector<Options> faults;                        // none: drawn from the seed
  double load = 1;                                    // as in SearchTactic

  bool is_seed_alone() const {
    return !duration && !latency && !first && faults.empty() && load == 1;
  }
};

// What the ground of a search can do.
struct VariantOptions {
  std::chrono::milliseconds shortest_run{5'000};  // that is worth starting
  std::chrono::milliseconds shortest_storm{0};    // 0: nodes are too slow to start for storms
  bool takes_loads = false;  // another load costs little, and breaks nothing that is promised
  // For each family of the plan, a fault that it might have drawn, with all but its time decided.
  std::vector<std::function<FaultOrder(Random&)>> draw_by_family;
  // Writes into a plan; empty where the network must stay as it is.
  std::function<void(std::chrono::milliseconds latency, RunPlan&)> slow_down;
};

// In a slower network or a shorter run nobody asks that clients are served in time, and limits on
// latency and errors hold for seeds as they are alone.
RunPlan plan_of(const RunPlan& asked, const RunVariant& variant, const VariantOptions& means);

RunVariant fresh_variant(const RunPlan& asked, const SearchTactic& way, std::uint64_t seed,
                         const VariantOptions& means, Random random);

// What a search may change in the runs of a plan, which depends on the plan and on the backend.

struct SearchContext {
  VariantOptions means;
  std::string leader_event;                  // of the system; may be empty
  std::vector<std::string> expected_events;  // that it is known to log, for what was never seen
};

// Borrows the runner's experiment.
SearchContext search_context(const Runner& runner);

// Requires a deterministic backend.
class SearchStrategy : public Strategy {
 public:
  // It makes as many runs as `seeds` has, and its unchanged runs take these seeds in turn. The
  // runner is borrowed.
  SearchStrategy(const Runner& runner, SeedRange seeds, bool stops_at_failure);

  CampaignRules rules() const override { return {seeds_.count(), stops_at_failure_}; }
  std::vector<RunRequest> next_batch(Tally& tally) override;
  RunRole inspect(std::size_t index, Trial& trial) override;
  bool learn(std::size_t index, const RunResult& result) override;
  // Where a run showed that the program is not deterministic, which ends the search.
  std::string doubt() const override { return difference_; }

  // How many features of behaviour were known after each run.
  const std::vector<std::uint64_t>& behaviours() const { return behaviours_; }
  std::uint64_t seen_once() const;  // features that a single run has shown
  const Sightings& sightings() const { return sightings_; }

 private:
  // A run of the current batch, and what it has shown once it has ended.
  struct SearchedRun {
    std::size_t way = 0;
    std::vector<FaultRecord> faults;
    NoteTaker notes;
    std::vector<std::pair<Time, Time>> waits;
    double work = 1;  // what it cost, in any unit but time
    std::string difference;
  };

  RunVariant next_variant(std::size_t way, const Random& random);

  const RunPlan& plan_;
  SearchContext context_;
  SeedRange seeds_;
  bool stops_at_failure_;
  Random random_;
  std::uint64_t next_seed_;
  std::uint64_t made_ = 0;
  WorkShares shares_;
  std::unordered_map<Feature, std::uint64_t> runs_by_feature_;
  Sightings sightings_;
  std::vector<SearchedRun> batch_;
  std::vector<std::uint64_t> behaviours_;
  std::string difference_;
};

}  // namespace faultrig
