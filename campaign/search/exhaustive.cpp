#include "campaign/search/exhaustive.hpp"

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
    tells = tells || role_of(operation.f).observes;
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
  const auto node = find_nondeterministic_node(trial.run.record);
  difference_ = node ? node->message() : tree_->difference();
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

std::optional<CampaignDoubt> ExhaustiveStrategy::doubt() const {
  if (std::ranges::all_of(covered_, &OrdersCovered::is_finished)) return std::nullopt;
  return CampaignDoubt{CampaignDoubt::Cause::incomplete, "not every order was explored"};
}

SmallRun make_small_run(const ReadySimulation& asked, int operations, OrderBounds bounds,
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
