#include "campaign/search/search.hpp"

#include <algorithm>
#include <atomic>

#include "campaign/search/behaviour.hpp"
#include "campaign/search/corpus.hpp"
#include "campaign/search/ways.hpp"
#include "checkers/parallel.hpp"

namespace faultrig {
namespace {

constexpr std::size_t most_never = 6;

std::chrono::milliseconds shortest_of(const VariantMeans& means) {
  return means.shortest_storm.count() > 0 ? means.shortest_storm : means.shortest_run;
}

class BehaviourSearch {
 public:
  BehaviourSearch(const RunPlan& plan, const SearchGround& ground, const SearchOptions& options)
      : plan_(plan),
        ground_(ground),
        options_(options),
        random_(Random(options.first_seed).fork("search")),
        next_seed_(options.first_seed),
        shares_(static_cast<double>(shortest_of(ground.means).count()) /
                static_cast<double>(plan.duration.count())),
        sightings_(ground.leader_event, ground.expected_events) {}

  SearchReport carry_out() {
    while (!is_over_ && result_.runs < options_.runs) {
      std::vector<PlannedRun> batch;
      const std::uint64_t left = options_.runs - result_.runs;
      for (std::size_t i = 0; i < std::min<std::uint64_t>(searched_at_once, left); ++i) {
        batch.push_back(next());
        batch.back().variant.number = made_;
      }
      carry_out(batch);
    }
    result_.seen_once = corpus_.seen_once();
    result_.never = sightings_.never(most_never);
    return std::move(result_);
  }

 private:
  struct PlannedRun {
    std::size_t way = 0;
    RunVariant variant;
  };

  PlannedRun next() {
    Random random = random_.fork(++made_);
    PlannedRun planned{shares_.next(!corpus_.empty()), {}};
    SearchWay way = search_ways[planned.way];
    if (!ground_.means.slow_down) way.low = way.high = {};
    if (way.start == SearchWay::Start::seed) {
      planned.variant = fresh_variant(plan_, way, next_seed(planned.way), ground_.means, random);
      return planned;
    }
    if (way.start == SearchWay::Start::clash) {
      const SearchCorpus::Pick pick =
          corpus_.has_clash() ? corpus_.pick_clash(random) : corpus_.pick(random);
      planned.variant = with_strike_at(pick.run, pick.moment, ground_.means, random);
      return planned;
    }
    const SearchCorpus::Pick pick = corpus_.pick(random);
    planned.variant = way.start == SearchWay::Start::schedule
                          ? with_other_luck(pick.run, pick.moment, ground_.means, random)
                          : with_other_future(pick.run, pick.moment, ground_.means, random);
    return planned;
  }

  // Seeds as they are leave none out, so they find what --seeds finds after as many of them.
  std::uint64_t next_seed(std::size_t way) {
    constexpr std::uint64_t apart = 1'000'000;
    return way == 0 ? next_seed_++ : options_.first_seed + apart + made_;
  }

  bool ends_search(const SearchedRun& run) const {
    return !run.difference.empty() ||
           (options_.until_anomaly && run.outcome.validity == Validity::invalid);
  }

  // The runs of a batch count in its order, whichever ended first.
  void carry_out(const std::vector<PlannedRun>& batch) {
    std::vector<std::optional<SearchedRun>> runs(batch.size());
    std::atomic<std::size_t> last{batch.size()};  // nobody needs to know what comes behind
    parallel_for(batch.size(), options_.threads, [&](std::size_t i) {
      if (i > last || (options_.should_stop && options_.should_stop())) return;
      const RunVariant& variant = batch[i].variant;
      runs[i] = ground_.run(plan_of(plan_, variant, ground_.means), variant, options_.should_stop);
      if (!runs[i] || !ends_search(*runs[i])) return;
      std::size_t lowest = last;
      while (i < lowest && !last.compare_exchange_weak(lowest, i)) {
      }
    });
    for (std::size_t i = 0; i < batch.size() && !is_over_; ++i) {
      if (runs[i]) {
        take(batch[i], std::move(*runs[i]));
      } else {
        result_.was_stopped = is_over_ = true;
      }
    }
  }

  void take(const PlannedRun& planned, SearchedRun run) {
    const RunVariant& variant = planned.variant;
    const bool is_fresh = variant.is_seed_alone();
    const bool is_invalid = result_.count(run.outcome, is_fresh);
    if (is_invalid && !result_.first_anomaly) {
      result_.first_anomaly =
          SearchFind{run.outcome, plan_of(plan_, variant, ground_.means), is_fresh, result_.runs};
    }
    is_over_ = ends_search(run);
    result_.difference = run.difference;
    sightings_.add(run.notes, run.faults, run.waits);
    // Where clients got nothing done, they were told nothing wrong.
    const bool is_judged = run.outcome.validity != Validity::unknown;
    std::vector<Feature> behaviour = behaviour_of(run.notes, run.faults);
    for (Feature& feature : behaviour) feature.is_clash = feature.is_clash && is_judged;
    const double worth =
        corpus_.learn(behaviour, {variant, std::move(run.faults), run.begun, run.ended});
    shares_.note(planned.way, run.work, is_judged ? worth : 0);
    result_.behaviours.push_back(corpus_.size());
    if (!options_.progress) return;
    options_.progress({result_.runs, options_.runs, result_.invalid, result_.unknown});
  }

  const RunPlan& plan_;
  const SearchGround& ground_;
  const SearchOptions& options_;
  Random random_;
  std::uint64_t next_seed_;
  std::uint64_t made_ = 0;
  WorkShares shares_;
  SearchCorpus corpus_;
  Sightings sightings_;
  SearchReport result_;
  bool is_over_ = false;
};

}  // namespace

SearchReport search(const RunPlan& plan, const SearchGround& ground, const SearchOptions& options) {
  return BehaviourSearch(plan, ground, options).carry_out();
}

}  // namespace faultrig
