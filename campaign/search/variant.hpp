// One run as a search asks for it, and the next ones that are a little different.
//
// A variant is a seed with some things settled that it would draw: a slower network, a shorter run,
// another load, the faults of an earlier run as steps of a script, other futures from certain
// moments on. All of it has a place in a plan, from which the run can be repeated, shrunk and
// explained.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "campaign/search/behaviour.hpp"
#include "campaign/search/ways.hpp"
#include "harness/plan/plan.hpp"
#include "harness/random.hpp"
#include "nemesis/fault.hpp"

namespace faultrig {

using RunBranches = std::vector<std::pair<Time, std::uint64_t>>;  // when, and which future

struct RunVariant {
  std::uint64_t seed = 0;
  std::optional<std::chrono::milliseconds> duration;  // where it is shorter than the plan's
  std::optional<std::chrono::milliseconds> latency;   // of the slowest messages
  std::optional<std::chrono::milliseconds> first;     // about when faults begin
  std::vector<Options> faults;                        // none: drawn from the seed
  RunBranches branches;
  double load = 1;  // as in SearchWay
  // Runs of a search count from 1. One with branches equals its parent up to the last of them.
  std::uint64_t number = 0, parent = 0;

  bool is_seed_alone() const {
    return !duration && !latency && !first && faults.empty() && branches.empty() && load == 1;
  }
};

// What the ground of a search can do.
struct VariantMeans {
  std::vector<NodeName> nodes;
  std::chrono::milliseconds shortest_run{5'000};  // that is worth starting
  std::chrono::milliseconds shortest_storm{0};    // 0: nodes are too slow to start for storms
  bool takes_loads = false;  // another load costs little, and breaks nothing that is promised
  bool branches_keep_length = false;  // a run that goes on from another one ends when that did
  // A fault that the plan might have drawn, with all that chance decides but its time; without a
  // kind where the plan has none.
  std::function<FaultOrder(Random&)> draw_fault;
  std::vector<std::function<FaultOrder(Random&)>> draw_by_family;  // one for each that it has
  // These write into a plan; empty where a run cannot go on otherwise from a moment, or where the
  // network is as it is.
  std::function<void(const RunBranches&, RunPlan&)> branch;
  std::function<void(std::chrono::milliseconds latency, RunPlan&)> slow_down;
};

// In a slower network or a shorter run nobody asks that clients are served in time, and limits on
// latency and errors hold for seeds as they are alone.
RunPlan plan_of(const RunPlan& asked, const RunVariant& variant, const VariantMeans& means);

// A run that has been, for those that come of it.
struct VariantRun {
  RunVariant variant;
  std::vector<FaultRecord> faults;
  Time begun{}, ended{};  // the main phase
};

// `way` starts from a seed.
RunVariant fresh_variant(const RunPlan& asked, const SearchWay& way, std::uint64_t seed,
                         const VariantMeans& means, Random random);
// The same schedule of faults, a little changed, and everything else drawn from another seed.
RunVariant with_other_luck(const VariantRun& run, const Feature& moment, const VariantMeans& means,
                           Random random);
// The same up to about `moment`, bit for bit where the backend repeats, and then something else.
RunVariant with_other_future(const VariantRun& run, const Feature& moment,
                             const VariantMeans& means, Random random);
// The same up to `moment`, and right then a fault.
RunVariant with_strike_at(const VariantRun& run, const Feature& moment, const VariantMeans& means,
                          Random random);

}  // namespace faultrig
