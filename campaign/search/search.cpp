#include "campaign/search/search.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <numeric>
#include <utility>

#include "campaign/branches.hpp"
#include "campaign/campaign.hpp"
#include "checkers/models/catalog.hpp"
#include "experiment/rule_watch.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "nemesis/script.hpp"
#include "nemesis/swarm.hpp"
#include "runner/backend.hpp"

namespace faultrig {
namespace {

constexpr std::uint64_t searched_at_once = 8;

double share_of_shortest_run(const VariantOptions& means, const RunPlan& plan) {
  const auto shortest =
      means.shortest_storm.count() > 0 ? means.shortest_storm : means.shortest_run;
  return static_cast<double>(shortest.count()) / static_cast<double>(plan.duration.count());
}

double work_of(const RunRecord& record) {
  constexpr std::uint64_t events_of_any_run = 500;  // setting a run up and checking it
  if (record.simulation) return static_cast<double>(record.simulation->events + events_of_any_run);
  return 1 + std::chrono::duration<double>(record.ended.value_or(record.plan.duration)).count();
}

using std::chrono::milliseconds;

constexpr int max_clients_of_crowds = 40;  // with many more, a history may stay undecided
constexpr int max_rate_of_crowds = 10'000;

int crowded(int asked, double load, int most) {
  return std::max(asked, std::min(static_cast<int>(asked * load), most));
}

// 0 stays: as many as possible.
int rate_with(int asked, double load) {
  if (load >= 1 || asked == 0) return crowded(asked, load, max_rate_of_crowds);
  return std::max(1, static_cast<int>(asked * load));
}

// In [low, high], every power of two as likely as the next. Requires 0 < low <= high.
milliseconds some_length(std::int64_t low, std::int64_t high, Random& random) {
  std::int64_t powers = 0;
  while (low << (powers + 1) <= high) ++powers;
  const std::int64_t from = low << random.between(0, powers);
  return milliseconds(random.between(from, std::min(high, from * 2)));
}

// A fault `at` after the main phase began, as a step of a script.
Options new_step(FaultOrder order, milliseconds at, milliseconds length) {
  order.keeps_majority = false;  // a step says whom it strikes
  const Value all = to_value(order);
  Value::Map fields;
  for (const auto& [name, value] : all.as_map()) {
    if (name != "slot") fields.emplace_back(name, value);
  }
  fields.emplace_back("at_ms", at.count());
  FaultRecord record;
  record.order = Value(std::move(fields));
  record.ended = Time(length);
  return script_step(record, Time(length));
}

milliseconds start_of(const Options& step) {
  return milliseconds(step.integer("at_ms", 0, INT64_MIN, INT64_MAX));
}

void end_by(milliseconds latest, Options& step) {
  const std::int64_t length = step.integer("for_ms", 0, 0, INT64_MAX);
  step.set("for_ms", std::min(length, (latest - start_of(step)).count()));
}

// Faults spread over a run, after a fifth of it in which something can be stored. Every family
// comes once before one comes again: most bugs need one family, and which is not known. As in a
// plan, two faults of one family never overlap.
std::vector<Options> storm_of(int injections, milliseconds run, const VariantOptions& means,
                              Random& random) {
  std::vector<Options> steps;
  std::vector<std::size_t> turns;
  std::map<std::size_t, std::size_t> last_step;  // by family
  const milliseconds gap = run * 7 / 10 / injections;
  for (int i = 0; i < injections && !means.draw_by_family.empty(); ++i) {
    if (turns.empty()) {
      turns.resize(means.draw_by_family.size());
      std::iota(turns.begin(), turns.end(), std::size_t{0});
      random.shuffle(turns);
    }
    const std::size_t family = turns.back();
    turns.pop_back();
    FaultOrder order = means.draw_by_family[family](random);
    const milliseconds at = run / 5 + gap * i + milliseconds(random.between(0, gap.count()));
    const milliseconds length = some_length(run.count() / 40 + 1, run.count() / 2 + 1, random);
    if (const auto last = last_step.find(family); last != last_step.end()) {
      end_by(at, steps[last->second]);
    }
    last_step[family] = steps.size();
    steps.push_back(new_step(std::move(order), at, length));
  }
  return steps;
}

// Orders from which the plan draws; those of a swarm are drawn anew with all that belongs to them.
FaultOrder draw_fault(const FaultChoice& faults, const std::vector<NodeName>& nodes,
                      const std::function<bool(Capability)>& can, Random& random) {
  FaultOrder order;
  if (faults.swarm) {
    const std::vector<FaultStreamOptions> streams =
        draw_swarm(random.fork(random.next()), can, nodes, *faults.swarm);
    if (!streams.empty()) order = random.pick(random.pick(streams).choices);
  } else if (!faults.streams.empty()) {
    order = random.pick(random.pick(faults.streams).choices);
  } else if (!faults.script.empty()) {
    order = random.pick(faults.script).order;
  }
  return order;
}

// What the plan has of one family.
FaultChoice only(FaultFamily family, FaultChoice faults) {
  const auto is_other = [&](const FaultOrder& order) {
    return find_fault(order.kind)->family != family;
  };
  if (faults.swarm) {
    std::erase_if(faults.swarm->kinds, [&](const SwarmKind& kind) { return is_other(kind.order); });
  }
  for (FaultStreamOptions& stream : faults.streams) std::erase_if(stream.choices, is_other);
  std::erase_if(faults.streams, [](const auto& stream) { return stream.choices.empty(); });
  std::erase_if(faults.script, [&](const ScriptedFault& step) { return is_other(step.order); });
  return faults;
}

// Simulated runs start at once, and can have any load and any latency.
void add_simulation_options(const Experiment& experiment, VariantOptions& means) {
  means.shortest_run = std::chrono::seconds(1);
  means.shortest_storm = std::chrono::milliseconds(400);
  const bool is_timed = may_have_deadlines(experiment.plan, experiment.manifest);
  means.allows_load_changes = !is_timed && experiment.plan.workload_script.empty();
  const Options given = backend_options(experiment.plan, experiment.plan.backend);
  if (is_timed || given.has("latency_min_us") || given.has("latency_max_us")) return;
  means.slow_down = [](std::chrono::milliseconds latency, RunPlan& plan) {
    Options& options = own_backend_options(plan);
    options.set("latency_min_us", latency.count() * 100);
    options.set("latency_max_us", latency.count() * 1'000);
  };
}

}  // namespace

SearchStrategy::SearchStrategy(const Runner& runner, SeedRange seeds, bool stops_at_failure)
    : plan_(runner.experiment().plan),
      context_(search_context(runner)),
      seeds_(seeds),
      stops_at_failure_(stops_at_failure),
      random_(Random(seeds.first).fork("search")),
      next_seed_(seeds.first),
      shares_(share_of_shortest_run(context_.variant_options, plan_)),
      sightings_(context_.leader_event, context_.expected_events) {}

std::vector<RunRequest> SearchStrategy::next_batch(Tally&) {
  batch_ = std::vector<SearchedRun>(std::min(searched_at_once, seeds_.count() - made_));
  std::vector<RunRequest> requests;
  for (SearchedRun& searched : batch_) {
    const Random random = random_.fork(++made_);
    searched.way = shares_.next();
    const RunVariant variant = next_variant(searched.way, random);
    RunRequest& request = requests.emplace_back();
    request.seed = variant.seed;
    request.listener = &searched.notes;
    if (!variant.is_plain_seed()) request.plan = plan_of(plan_, variant, context_.variant_options);
  }
  return requests;
}

RunVariant SearchStrategy::next_variant(std::size_t way_index, const Random& random) {
  const VariantOptions& means = context_.variant_options;
  SearchTactic way = search_tactics[way_index];
  if (!means.slow_down) way.low = way.high = {};
  // Unchanged runs skip no seed, so they find what --seeds finds after as many of them.
  constexpr std::uint64_t apart = 1'000'000;
  const std::uint64_t seed = way_index == 0 ? next_seed_++ : seeds_.first + apart + made_;
  return draw_run_variant(plan_, way, seed, means, random);
}

RunRole SearchStrategy::inspect(std::size_t index, Trial& trial) {
  SearchedRun& searched = batch_[index];
  const RunRecord& record = trial.run.record;
  searched.faults = record.faults;
  searched.waits = long_waits(trial.run.history.operations());
  searched.work = work_of(record);
  searched.nondeterminism = find_nondeterministic_node(record);
  return trial.request.plan ? RunRole::variant : RunRole::sample;
}

bool SearchStrategy::learn(std::size_t index, const RunResult&) {
  SearchedRun& searched = batch_[index];
  const RunNotes notes = searched.notes.take();
  sightings_.add(notes, searched.faults, searched.waits);
  for (const Feature feature : coverage_features(notes, searched.faults))
    ++runs_by_feature_[feature];
  shares_.record_work(searched.way, searched.work);
  behaviours_.push_back(runs_by_feature_.size());
  nondeterminism_ = searched.nondeterminism;
  return !nondeterminism_;
}

std::uint64_t SearchStrategy::seen_once() const {
  return static_cast<std::uint64_t>(
      std::ranges::count_if(runs_by_feature_, [](const auto& known) { return known.second == 1; }));
}

RunPlan plan_of(const RunPlan& asked, const RunVariant& variant, const VariantOptions& means) {
  RunPlan plan = asked;
  plan.seed = variant.seed;
  if (variant.duration) plan.duration = std::min(plan.duration, *variant.duration);
  if (variant.first_fault && !plan.nemesis_options.has("first_ms")) {
    plan.nemesis_options.set("first_ms", variant.first_fault->count());
  }
  plan.clients = crowded(plan.clients, variant.load, max_clients_of_crowds);
  plan.rate = rate_with(plan.rate, variant.load);
  if (!variant.faults.empty()) plan.fault_script = variant.faults;
  if (variant.latency) means.slow_down(*variant.latency, plan);
  if (variant.latency || variant.first_fault) plan.progress = milliseconds(0);
  if (!variant.is_plain_seed()) {
    plan.limits.clear();
    plan.availability.clear();
    plan.challenge.clear();
  }
  return plan;
}

RunVariant draw_run_variant(const RunPlan& asked, const SearchTactic& way, std::uint64_t seed,
                            const VariantOptions& means, Random random) {
  RunVariant variant;
  variant.seed = seed;
  const bool is_storm = way.injections > 0 && means.shortest_storm.count() > 0;
  if (means.allows_load_changes) variant.load = way.load;
  if (way.length < 1) {
    const double length = means.allows_load_changes ? way.length : way.thinned_length();
    variant.duration = std::max(std::chrono::floor<milliseconds>(asked.duration * length),
                                is_storm ? means.shortest_storm : means.shortest_run);
    const milliseconds whole = std::min(*variant.duration, asked.duration);
    variant.first_fault = whole * 3 / 10;
    if (is_storm) variant.faults = storm_of(way.injections, whole, means, random);
  }
  if (way.high.count() > 0) {
    variant.latency = some_length(way.low.count(), way.high.count(), random);
  }
  return variant;
}

double TacticScheduler::length_of(std::size_t way) const {
  return std::min(1.0, std::max(search_tactics[way].thinned_length(), shortest_));
}

// Before a way has had a run, that of the others for as long a one.
double TacticScheduler::mean_work(std::size_t way) const {
  if (accounts_[way].runs > 0) return accounts_[way].work / accounts_[way].runs;
  double work = 0, length = 0;
  for (std::size_t i = 0; i < accounts_.size(); ++i) {
    work += accounts_[i].work;
    length += accounts_[i].runs * length_of(i);
  }
  return length_of(way) * (length > 0 ? work / length : 1);
}

std::size_t TacticScheduler::next_by_share() const {
  const auto done_at = [&](std::size_t way) {
    return (accounts_[way].work + (accounts_[way].under_way + 1) * mean_work(way)) /
           search_tactics[way].share;
  };
  std::size_t best = 0;
  for (std::size_t way = 1; way < accounts_.size(); ++way) {
    if (search_tactics[way].share > 0 && done_at(way) < done_at(best)) best = way;
  }
  return best;
}

std::size_t TacticScheduler::next() {
  constexpr double longest_opening = 0.6;  // and every run has a cost besides its length
  const bool opens = opened_ < opening_tactics.size() &&
                     opening_length_ + length_of(opening_tactics[opened_]) <= longest_opening;
  const std::size_t way = opens ? opening_tactics[opened_++] : next_by_share();
  if (opens) opening_length_ += length_of(way);
  accounts_[way].under_way += 1;
  return way;
}

void TacticScheduler::record_work(std::size_t way, double work) {
  Account& own = accounts_[way];
  own.under_way -= 1;
  own.runs += 1;
  own.work += work;
}

SearchContext search_context(const Runner& runner) {
  const Experiment& experiment = runner.experiment();
  const RunPlan& plan = experiment.plan;
  const std::function<bool(Capability)> can = [backend = plan.backend](Capability capability) {
    return backend_cannot(backend, capability).empty();
  };
  SearchContext context;
  VariantOptions& means = context.variant_options;
  context.leader_event = experiment.manifest.leader_event;
  context.expected_events = events_of(read_rules(experiment.manifest, plan));
  std::vector<NodeName> nodes;
  for (int i = 0; i < plan.nodes; ++i) nodes.push_back(node_name(plan, i));
  for (const std::string& family : fault_families()) {
    auto draw = [own = only(*fault_family_from(family), experiment.faults), nodes,
                 can](Random& random) { return draw_fault(own, nodes, can, random); };
    Random any(0);
    if (!draw(any).kind.empty()) means.draw_by_family.emplace_back(std::move(draw));
  }
  if (runner.traits().is_simulated) add_simulation_options(experiment, means);
  return context;
}

}  // namespace faultrig
