#include "campaign/search/variant.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <numeric>

#include "harness/faults/fault_catalog.hpp"
#include "nemesis/script.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;

constexpr std::int64_t longest_new_fault = 2'048;
constexpr std::uint64_t most_seeds_of_variants = 1'000'000'000;
constexpr int most_clients_of_crowds = 40;  // with many more, a history may stay undecided
constexpr int most_rate_of_crowds = 10'000;

int crowded(int asked, double load, int most) {
  return std::max(asked, std::min(static_cast<int>(asked * load), most));
}

// 0 stays: as many as possible.
int rate_with(int asked, double load) {
  if (load >= 1 || asked == 0) return crowded(asked, load, most_rate_of_crowds);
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

// Whom the moment is about is worth a strike, and so is any other.
void aim_at(std::size_t node, const std::vector<NodeName>& nodes, FaultOrder& order,
            Random& random) {
  const FaultDescription& fault = *find_fault(order.kind);
  const std::uint64_t choice = random.below(4);
  if (!fault.takes_targets || fault.quorum == QuorumEffect::majority || fault.in_turn) return;
  if (choice == 0) return;
  order.targets = {nodes[choice < 3 ? node : random.below(nodes.size())]};
}

void add_strike(FaultOrder order, std::size_t node, milliseconds at, milliseconds length,
                const VariantMeans& means, Random& random, std::vector<Options>& steps) {
  if (order.kind.empty()) return;
  aim_at(node, means.nodes, order, random);
  steps.push_back(new_step(std::move(order), at, length));
}

// A clash ends when the two hear of each other. So mostly a fault that keeps nodes apart, where the
// plan has any.
FaultOrder fault_for_clash(const VariantMeans& means, Random& random) {
  constexpr int most_draws = 12;
  const auto keeps_apart = [](const FaultOrder& order) {
    return order.kind.empty() || find_fault(order.kind)->family == FaultFamily::partition;
  };
  FaultOrder order = means.draw_fault(random);
  if (random.below(4) == 0) return order;
  for (int i = 1; i < most_draws && !keeps_apart(order); ++i) order = means.draw_fault(random);
  return order;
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
std::vector<Options> storm_of(int strikes, milliseconds run, const VariantMeans& means,
                              Random& random) {
  std::vector<Options> steps;
  std::vector<std::size_t> turns;
  std::map<std::size_t, std::size_t> last_step;  // by family
  const milliseconds gap = run * 7 / 10 / strikes;
  for (int i = 0; i < strikes && !means.draw_by_family.empty(); ++i) {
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

// What the faults of a run did, as steps that do it again.
std::vector<Options> steps_of(const VariantRun& run) {
  std::vector<Options> steps;
  for (const FaultRecord& fault : run.faults) {
    if (!fault.order.is_nil()) steps.push_back(script_step(fault, run.ended));
  }
  return steps;
}

}  // namespace

RunPlan plan_of(const RunPlan& asked, const RunVariant& variant, const VariantMeans& means) {
  RunPlan plan = asked;
  plan.seed = variant.seed;
  if (variant.duration) plan.duration = std::min(plan.duration, *variant.duration);
  if (variant.first && !plan.nemesis_options.has("first_ms")) {
    plan.nemesis_options.set("first_ms", variant.first->count());
  }
  plan.clients = crowded(plan.clients, variant.load, most_clients_of_crowds);
  plan.rate = rate_with(plan.rate, variant.load);
  if (!variant.faults.empty()) plan.fault_script = variant.faults;
  if (!variant.branches.empty()) means.branch(variant.branches, plan);
  if (variant.latency) means.slow_down(*variant.latency, plan);
  if (variant.latency || variant.first) plan.progress = milliseconds(0);
  if (!variant.is_seed_alone()) {
    plan.limits.clear();
    plan.availability.clear();
    plan.challenge.clear();
  }
  return plan;
}

RunVariant fresh_variant(const RunPlan& asked, const SearchWay& way, std::uint64_t seed,
                         const VariantMeans& means, Random random) {
  RunVariant variant;
  variant.seed = seed;
  const bool is_storm = way.strikes > 0 && means.shortest_storm.count() > 0;
  if (means.takes_loads) variant.load = way.load;
  if (way.length < 1) {
    const double length = means.takes_loads ? way.length : way.thinned_length();
    variant.duration = std::max(std::chrono::floor<milliseconds>(asked.duration * length),
                                is_storm ? means.shortest_storm : means.shortest_run);
    const milliseconds whole = std::min(*variant.duration, asked.duration);
    variant.first = whole * 3 / 10;
    if (is_storm) variant.faults = storm_of(way.strikes, whole, means, random);
  }
  if (way.high.count() > 0) {
    variant.latency = some_length(way.low.count(), way.high.count(), random);
  }
  return variant;
}

RunVariant with_other_luck(const VariantRun& run, const Feature& moment, const VariantMeans& means,
                           Random random) {
  constexpr std::int64_t shift = 100;
  RunVariant next = run.variant;
  next.seed = random.below(most_seeds_of_variants);
  next.branches.clear();
  next.faults.clear();
  for (Options& step : steps_of(run)) {
    if (random.below(8) == 0) continue;
    const std::int64_t at = start_of(step).count() + random.between(-shift, shift);
    step.set("at_ms", std::max<std::int64_t>(0, at));
    next.faults.push_back(std::move(step));
  }
  if (next.faults.empty() || random.below(2) == 0) {
    const auto main = std::chrono::floor<milliseconds>(run.ended - run.begun);
    const milliseconds at(random.between(0, main.count()));
    const milliseconds length = some_length(1, longest_new_fault, random);
    add_strike(means.draw_fault(random), moment.node, at, length, means, random, next.faults);
  }
  return next;
}

RunVariant with_other_future(const VariantRun& run, const Feature& moment,
                             const VariantMeans& means, Random random) {
  constexpr std::int64_t longest_lead = 256, longest_after = 512;
  RunVariant next = run.variant;
  next.parent = run.variant.number;
  const auto when = std::chrono::floor<milliseconds>(std::max(moment.at - run.begun, Time{}));
  // Mostly what was rare stays, and what came of it changes.
  const milliseconds away = some_length(1, longest_lead, random);
  const milliseconds turn =
      random.below(4) > 0 ? when + away : std::max(milliseconds(0), when - away);
  const Time turn_at = run.begun + turn;
  std::erase_if(next.branches, [&](const auto& branch) { return branch.first >= turn_at; });
  if (means.branch) next.branches.emplace_back(turn_at, random.below(most_seeds_of_variants));

  const bool keeps_later_ones = random.below(2) == 0;
  next.faults = steps_of(run);
  std::erase_if(next.faults,
                [&](const Options& step) { return start_of(step) > turn && !keeps_later_ones; });
  const std::uint64_t strikes = std::max<std::uint64_t>(random.below(3), next.faults.empty());
  for (std::uint64_t i = 0; i < strikes; ++i) {
    const milliseconds at = turn + some_length(1, longest_after, random);
    const milliseconds length = some_length(1, longest_new_fault, random);
    add_strike(means.draw_fault(random), moment.node, at, length, means, random, next.faults);
  }
  if (means.branches_keep_length) return next;
  // What a change leads to shows soon; what follows belongs to other runs.
  const std::int64_t shortest = means.shortest_run.count();
  next.duration = turn + milliseconds(random.between(shortest, 3 * shortest));
  return next;
}

RunVariant with_strike_at(const VariantRun& run, const Feature& moment, const VariantMeans& means,
                          Random random) {
  RunVariant next = run.variant;
  next.parent = run.variant.number;
  const auto when = std::chrono::ceil<milliseconds>(std::max(moment.at - run.begun, Time{}));
  if (means.branch) next.branches = {{run.begun + when, random.below(most_seeds_of_variants)}};
  next.faults = steps_of(run);
  std::erase_if(next.faults, [&](const Options& step) { return start_of(step) > when; });
  // Long enough for clients to be served meanwhile, and they go on for a while behind it.
  const std::int64_t shortest = means.shortest_run.count();
  const milliseconds length = some_length(shortest / 4, 2 * shortest, random);
  add_strike(fault_for_clash(means, random), moment.node, when, length, means, random, next.faults);
  if (!means.branches_keep_length) next.duration = when + length + means.shortest_run;
  return next;
}

}  // namespace faultrig
