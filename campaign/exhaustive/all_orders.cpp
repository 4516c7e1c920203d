#include "campaign/exhaustive/all_orders.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "campaign/campaign.hpp"
#include "checkers/built_in_checks.hpp"
#include "checkers/invariants/shown.hpp"
#include "harness/errors.hpp"

namespace faultrig {
namespace {

using sim::OfferedStep;
using sim::OrderStep;
using sim::StepOutcome;

bool commute(const StepOutcome& a, const StepOutcome& b) {
  if (a.actor == StepOutcome::everybody || b.actor == StepOutcome::everybody) return false;
  if (a.actor == b.actor && a.actor != StepOutcome::nobody) return false;
  return !(a.asks && (b.asks || b.answers)) && !(b.asks && a.answers);
}

std::string listed_steps(std::span<const OfferedStep> offered) {
  std::vector<std::string> texts;
  for (const OfferedStep& offer : offered) {
    if (!offer.step.is_optional()) texts.push_back(to_text(offer.step));
  }
  return fmt::format("`{}`", fmt::join(texts, "; "));
}

constexpr std::uint64_t seeds_of_pilots = 48;
constexpr std::chrono::milliseconds longest_start{5'000}, calm_after_start{200};

RunPlan without_faults(RunPlan plan) {
  plan.faults.clear();
  plan.fault_script.clear();
  plan.progress = {};
  plan.stop_on_anomaly = false;
  // Shares and latencies of three operations say nothing.
  plan.limits.clear();
  plan.availability.clear();
  plan.check_threads = 1;
  return plan;
}

// Where the workload has several keys, and the plan does not say how many.
RunPlan with_one_key(const RunPlan& plan) {
  if (plan.workload_options.has("keys")) return plan;
  RunPlan narrow = plan;
  narrow.workload_options.set("keys", 1);
  try {
    read_workload(narrow);
    return narrow;
  } catch (const UsageError&) {
    return plan;
  }
}

// When the system has done its first change, and a little longer: elections are over by then.
std::chrono::milliseconds time_to_serve(RunPlan plan, const TargetManifest& manifest) {
  plan.workload_script.clear();
  plan.duration = longest_start;
  plan.rate = 50;
  std::optional<Time> served;
  SimulationExtras extras;
  extras.on_event = [&](const Event& event) {
    if (!served && event.type == EventType::ok && role_of(event.f).changes) served = event.time;
  };
  extras.should_stop = [&] { return served ? Stop("it serves") : Stop(); };
  simulate(plan, manifest, extras);
  return std::chrono::ceil<std::chrono::milliseconds>(served.value_or(longest_start)) +
         calm_after_start;
}

// Without the final reads.
JudgedRun first_order_of(const ReadySimulation& ready) {
  bool is_over = false;
  SimulationExtras extras;
  extras.on_progress = [&](const RunProgress& now) {
    is_over = is_over || now.phase == RunPhase::healing;
  };
  extras.should_stop = [&] { return is_over ? Stop("it is over") : Stop(); };
  return simulate(ready, *ready.plan.seed, extras);
}

// More is better.
auto worth_of_operations(const std::vector<Operation>& operations) {
  std::set<std::optional<Value>> keys;
  std::ptrdiff_t done = 0;
  bool changes = false, tells = false;
  for (const Operation& operation : operations) {
    keys.insert(operation.key);
    if (operation.outcome != Outcome::ok) continue;
    ++done;
    changes = changes || role_of(operation.f).changes;
    tells = tells || role_of(operation.f).tells;
  }
  return std::tuple(changes, tells, -std::ssize(keys), done);
}

std::string in_short(const Operation& operation, int clients) {
  std::string text = fmt::format("c{} {}", operation.process % clients, operation.f);
  if (operation.key) text += fmt::format(" [{}]", operation.key->to_string());
  if (!operation.input.is_nil()) text += " " + operation.input.to_string();
  return text;
}

}  // namespace

std::vector<RunRequest> ExhaustiveStrategy::next_batch(Tally& tally) {
  if (!tree_ || !tree_->next()) {
    if (tree_) covered_.back().is_finished = covered_.back().too_long == 0;
    const auto crashes = static_cast<int>(covered_.size());
    if (crashes > bounds_.crashes) {
      if (has_changed_ || tally.valid == 0) return {};
      tally.unknowns.add({UnknownCause::too_few_changes}, "no change succeeded in any order",
                         tally.valid);
      tally.unknown += std::exchange(tally.valid, 0);
      return {};
    }
    covered_.push_back({crashes});
    tree_.emplace(OrderBounds{crashes, bounds_.timers});
    tally = {tally.rules};  // the orders with fewer crashes all come again
  }
  if (runs_ == max_runs_) return {};
  return {{.seed = *plan_.seed, .chooser = &*tree_}};
}

RunRole ExhaustiveStrategy::inspect(std::size_t, Trial& trial) {
  ++runs_;
  difference_ = difference_within(trial.run.record);
  if (difference_.empty()) difference_ = tree_->difference();
  if (!difference_.empty()) return RunRole::abandoned;
  // What such a run has shown up to there, another one shows as well.
  if (tree_->drop() == OrderTree::Drop::seen) return RunRole::abandoned;
  if (tree_->drop() == OrderTree::Drop::too_long) {
    ++covered_.back().too_long;
    RunResult so_far = trial.result;
    ignore_goals(so_far);
    if (so_far.validity != Validity::invalid) return RunRole::abandoned;
  }
  ++covered_.back().orders;
  if (trial.result.validity == Validity::invalid) {
    sim::write_order(tree_->steps(), trial.request.plan.emplace(plan_));
  } else {
    trial.result.ignore(checks::activity);  // a few operations are always too little of it
  }
  has_changed_ =
      has_changed_ || std::ranges::any_of(trial.run.history.operations(), [](const Operation& one) {
        return one.outcome == Outcome::ok && role_of(one.f).changes;
      });
  return RunRole::sample;
}

std::string ExhaustiveStrategy::doubt() const {
  return std::ranges::all_of(covered_, &OrdersCovered::is_finished)
             ? ""
             : "not every order was explored";
}

OrderTree::Level OrderTree::level_behind(std::span<const OfferedStep> offered) const {
  Level level;
  level.offered.assign(offered.begin(), offered.end());
  level.left = bounds_;
  if (!levels_.empty()) {
    const Level& last = levels_.back();
    level.left = last.left;
    if (last.taken.kind == OrderStep::Kind::crash) --level.left.crashes;
    if (last.taken.crash_point > 0) --level.left.crashes;
    if (last.taken.kind == OrderStep::Kind::timer) --level.left.timers;
    for (const Sleeper& sleeper : last.asleep) {
      if (commute(sleeper.touched, *last.outcome)) level.asleep.push_back(sleeper);
    }
  }
  // One of the steps that have to come; races bring in the others.
  for (const auto& [step, cause] : offered) {
    if (std::ranges::count(level.asleep, step, &Sleeper::step) > 0) continue;
    const bool is_wanted = step.kind == OrderStep::Kind::crash   ? level.left.crashes > 0
                           : step.kind == OrderStep::Kind::timer ? level.left.timers > 0
                                                                 : level.to_try.empty();
    if (is_wanted) level.to_try.push_back(step);
  }
  return level;
}

std::optional<OrderStep> OrderTree::choose(std::span<const OfferedStep> offered) {
  if (drop_ != Drop::none) return std::nullopt;
  if (depth_ < levels_.size()) {
    const Level& level = levels_[depth_];
    if (std::ranges::equal(level.offered, offered)) return level.taken;
    differ(fmt::format(
        "after the same {} steps, the possible next steps were {} in one run and {} in another",
        depth_, listed_steps(level.offered), listed_steps(offered)));
    return std::nullopt;
  }
  Level level = level_behind(offered);
  if (level.to_try.empty() || depth_ == max_steps) {
    drop_ = level.to_try.empty() ? Drop::seen : Drop::too_long;
    return std::nullopt;
  }
  level.taken = level.to_try.front();
  level.to_try.erase(level.to_try.begin());
  return levels_.emplace_back(std::move(level)).taken;
}

void OrderTree::note(const StepOutcome& outcome) {
  Level& level = levels_[depth_++];
  if (level.outcome) {
    if (level.outcome->digest == outcome.digest) return;
    return differ(fmt::format(
        "by step {}, `{}`, the nodes had behaved differently in two runs of the same order", depth_,
        to_text(level.taken)));
  }
  level.outcome = outcome;
  if (level.taken.crash_point == 0) level.of_all = outcome;
  level.of_all.answers = level.of_all.answers || outcome.answers;
  find_races(depth_ - 1);
}

void OrderTree::differ(std::string what) {
  drop_ = Drop::differs;
  difference_ = std::move(what);
}

// Two steps race when they do not commute and nothing else puts the one before the other.
void OrderTree::find_races(std::size_t second) {
  Level& level = levels_[second];
  const OrderStep step = level.taken.whole();
  level.before.reset();
  const auto put_behind = [&](std::size_t first) {
    level.before |= levels_[first].before;
    level.before.set(first);
  };
  const int cause = std::ranges::find(level.offered, step, &OfferedStep::step)->cause;
  if (cause >= 0) put_behind(static_cast<std::size_t>(cause));
  std::vector<std::size_t> racing;
  for (std::size_t first = second; first-- > 0;) {
    const Level& earlier = levels_[first];
    if (level.before[first] || commute(*earlier.outcome, *level.outcome)) continue;
    // A rest comes when nothing else can, and messages of one name keep their order.
    const bool is_fixed = earlier.taken.whole() == step || step.kind == OrderStep::Kind::rest ||
                          earlier.taken.kind == OrderStep::Kind::rest;
    if (!is_fixed) racing.push_back(first);
    put_behind(first);
  }
  for (const std::size_t first : racing) reverse(first, second);
}

// Sees to it that some run goes from before `first` towards `second` without it.
void OrderTree::reverse(std::size_t first, std::size_t second) {
  Level& level = levels_[first];
  std::bitset<max_steps> without;  // what does not need `first`
  std::optional<OrderStep> opening;
  for (std::size_t i = first + 1; i <= second; ++i) {
    if (i < second && levels_[i].before[first]) continue;
    const bool can_open = (levels_[i].before & without).none();
    without.set(i);
    if (!can_open) continue;
    opening = levels_[i].taken.whole();
    if (std::ranges::count(level.to_try, *opening) > 0 ||
        std::ranges::count(level.asleep, *opening, &Sleeper::step) > 0) {
      return;
    }
  }
  level.to_try.push_back(opening.value());
}

std::vector<OrderStep> OrderTree::steps() const {
  std::vector<OrderStep> steps;
  for (std::size_t i = 0; i < depth_; ++i) steps.push_back(levels_[i].taken);
  return steps;
}

bool OrderTree::next() {
  levels_.resize(depth_);  // a run may have ended in the middle of a step
  depth_ = 0;
  drop_ = Drop::none;
  for (; !levels_.empty(); levels_.pop_back()) {
    Level& level = levels_.back();
    level.outcome.reset();
    const int needed = level.taken.kind == OrderStep::Kind::crash ? 2 : 1;
    if (level.left.crashes >= needed && level.taken.crash_point < level.of_all.crash_points) {
      ++level.taken.crash_point;
      return true;
    }
    if (level.to_try.empty()) continue;
    level.asleep.push_back({level.taken.whole(), level.of_all});
    level.taken = level.to_try.back();
    level.to_try.pop_back();
    return true;
  }
  return false;
}

SmallRun small_run(const ReadySimulation& asked, int operations, OrderBounds bounds,
                   bool keeps_seed) {
  const RunPlan calm = with_one_key(without_faults(asked.plan));
  if (sim::read_order(calm)) {
    throw backend_options(calm, "sim")
        .error("order_operations", "the plan already specifies an order",
               "remove it, or run the plan without --exhaustive");
  }
  if (!calm.workload_script.empty()) operations = static_cast<int>(calm.workload_script.size());
  const std::uint64_t seeds = keeps_seed || !calm.workload_script.empty() ? 1 : seeds_of_pilots;
  std::optional<ReadySimulation> best;
  std::vector<Operation> best_operations;
  for (std::uint64_t i = 0; i < seeds; ++i) {
    RunPlan plan = calm;
    plan.seed = *calm.seed + i;
    const std::chrono::milliseconds from = time_to_serve(plan, asked.manifest);
    Options& sim = plan.backend_options.try_emplace("sim", plan.file, "sim").first->second;
    sim.set("order_operations", operations);
    sim.set("order_from_ms", from.count());
    plan.rate = 0;
    // The order ends the phase, long before.
    const int waits = operations + bounds.timers + 1;
    plan.duration = std::min(from + waits * (plan.timeout + std::chrono::seconds(1)),
                             std::chrono::milliseconds(day_in_ms));
    ReadySimulation ready = read_simulation(plan, asked.manifest);
    const JudgedRun pilot = first_order_of(ready);
    std::vector<Operation> found(pilot.history.operations().begin(),
                                 pilot.history.operations().end());
    // No seed helps a program that ends by itself, and to start it again takes long.
    const bool has_ended = std::ranges::any_of(
        pilot.record.nodes, [](const NodeRecord& node) { return !node.end_causes.empty(); });
    if (!best || has_ended || worth_of_operations(found) > worth_of_operations(best_operations)) {
      best = std::move(ready);
      best_operations = std::move(found);
    }
    if (has_ended || worth_of_operations(best_operations) == std::tuple(true, true, -1, operations))
      break;
  }
  SmallRun small{std::move(*best), {}};
  for (const Operation& operation : best_operations) {
    small.operations.push_back(in_short(operation, calm.clients));
  }
  return small;
}

}  // namespace faultrig
