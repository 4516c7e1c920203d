// `faultrig run --exhaustive`: runs a few operations in every interleaving.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <utility>

#include "campaign/ending.hpp"
#include "campaign/search/exhaustive.hpp"
#include "checkers/history/shown_text.hpp"
#include "cli/resolve/merge.hpp"
#include "cli/search/search_runs.hpp"
#include "harness/errors.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "reports/words.hpp"
#include "runner/interruption.hpp"
#include "runner/memory_limit.hpp"
#include "runner/simulation_runner.hpp"

namespace faultrig {
namespace {

constexpr int max_crashes_and_timers = 100;

void refuse_bound(const char* flag, int value, int low, int high) {
  if (low <= value && value <= high) return;
  throw UsageError(fmt::format("{} {} is out of range", flag, value),
                   fmt::format("give a number from {} to {}", low, high));
}

void refuse_wrong_bounds(const RunFlags& flags) {
  const ExhaustiveFlags& bounds = flags.exhaustive;
  refuse_bound("--operations", bounds.operations, 1, sim::OrderSettings::max_operations);
  refuse_bound("--crashes", bounds.crashes.value_or(0), 0, max_crashes_and_timers);
  refuse_bound("--timers", bounds.timers, 0, max_crashes_and_timers);
  refuse_bound("--max-runs", bounds.max_runs, 1, INT32_MAX);
  if (traits_of(flags.fields.at("--backend")).is_simulated) return;
  throw UsageError("--exhaustive only works in simulations", "remove --backend");
}

// Three nodes and two clients, or the fewest above that which the system and the workload take.
Experiment smallest_experiment(const RunFlags& flags) {
  Experiment usual = resolve_experiment(flags, 1);
  if (!flags.plan.empty()) return usual;
  for (int nodes = 3; nodes <= std::max(3, usual.plan.nodes); ++nodes) {
    for (int clients = 2; clients <= std::max(2, usual.plan.clients); ++clients) {
      RunFlags small = flags;
      small.fields.try_emplace("--nodes", std::to_string(std::min(nodes, usual.plan.nodes)));
      small.fields.try_emplace("--clients", std::to_string(clients));
      try {
        return resolve_experiment(small, 1);
      } catch (const UsageError&) {  // too few
      }
    }
  }
  return usual;
}

bool kills_nodes(const RunPlan& plan) {
  return std::ranges::any_of(fault_words(plan), [](const std::string& word) {
    const FaultDescription* const fault = find_fault(word);
    const std::string family = fault != nullptr ? fault->family_name() : word;
    return family == "swarm" || family == "kill" || family == "power";
  });
}

std::string crashes_in_words(int crashes) {
  if (crashes == 0) return "without a crash";
  return fmt::format("with up to {} {}", crashes, crashes == 1 ? "crash" : "crashes");
}

void print_small_run(const SmallRun& small) {
  const RunPlan& plan = small.ready.plan;
  fmt::print("{} on {}, seed {}: {}\n", counted(small.operations.size(), "operation"),
             counted(static_cast<std::uint64_t>(plan.nodes), "node"), *plan.seed,
             shown(fmt::format("{}", fmt::join(small.operations, ", "))));
  std::fflush(stdout);
}

std::string why_unfinished(const OrdersCovered& covered, const ExhaustiveStrategy& orders,
                           const Tally& tally) {
  if (tally.first_failure) return "the last one failed";
  if (tally.was_cancelled) return "it was interrupted";
  if (!orders.difference().empty()) return "the program is not deterministic";
  if (covered.too_long == 0) return "--max-runs was reached";
  return fmt::format("{} had more than {} steps", counted(covered.too_long, "other"),
                     OrderTree::max_steps);
}

void say_covered(const OrdersCovered& covered, const ExhaustiveStrategy& strategy,
                 const Tally& tally) {
  const std::string orders =
      counted(covered.orders, "order") + " " + crashes_in_words(covered.crashes);
  if (covered.is_finished) return fmt::print("  {:<10} all {}\n", "finished", orders);
  fmt::print("  {:<10} {}; {}\n", "unfinished", orders, why_unfinished(covered, strategy, tally));
}

// What `finished` does not mean.
void print_omitted(const SmallRun& small, OrderBounds bounds) {
  const char* title = "not tried";
  const auto say = [&](const std::string& what, const std::string& flags) {
    fmt::print("  {:<10} {}  (try {})\n", std::exchange(title, ""), what, flags);
  };
  say("other operations, and other random choices by the nodes", "--operations, --seed");
  if (!small.ready.settings.with(0).network.reorders) {
    say("messages reordered on a link", "--set sim.reorder=true");
  }
  say(bounds.timers == 0 ? "timers that fire while messages are in flight"
                         : "more timers that fire while messages are in flight",
      fmt::format("--timers {}", bounds.timers + 1));
  say("nodes that stay down, lost or duplicated messages, clock skew", "--search");
}

}  // namespace

ExitCode run_exhaustive(const RunFlags& asked) {
  RunFlags flags = asked;
  flags.fields.try_emplace("--backend", "sim");
  refuse_wrong_bounds(flags);
  const MemoryLimit limit(available_memory() / 10 * 9);
  const Experiment experiment = smallest_experiment(flags);
  const OrderBounds bounds{flags.exhaustive.crashes.value_or(kills_nodes(experiment.plan) ? 1 : 0),
                           flags.exhaustive.timers};
  const SmallRun small = make_small_run(*experiment.simulation, flags.exhaustive.operations, bounds,
                                        flags.seed.has_value());
  print_small_run(small);
  const auto runner = make_simulation_runner(experiment_of(small.ready), output_options(flags));
  ExhaustiveStrategy strategy(*runner, bounds,
                              static_cast<std::uint64_t>(flags.exhaustive.max_runs));

  using Steady = std::chrono::steady_clock;
  constexpr std::chrono::seconds between_lines{10};
  const auto start = Steady::now();
  auto next_line = start + between_lines;
  const auto show = [&](const Tally&) {
    if (flags.quiet || Steady::now() < next_line) return;
    next_line = Steady::now() + between_lines;
    fmt::print(stderr, "{} so far, now {}\n", counted(strategy.runs(), "run"),
               crashes_in_words(strategy.covered().back().crashes));
  };
  const Interruption interruption;
  const Tally tally = run_campaign(*runner, strategy, {1, interruption.cancellation(), show});

  const Validity validity = final_validity(*runner, tally);
  fmt::print("{} in {:.1f} s: {}\n", counted(strategy.runs(), "run"),
             std::chrono::duration<double>(Steady::now() - start).count(), to_string(validity));
  for (const OrdersCovered& covered : strategy.covered()) say_covered(covered, strategy, tally);
  if (!tally.first_failure) print_tally(tally);
  if (!strategy.difference().empty()) {
    fmt::print("  {:<10} {}\n", "differs", shown(strategy.difference()));
  }
  if (validity == Validity::valid) print_omitted(small, bounds);
  return end_campaign(*runner, tally, "the interleaving that failed");
}

}  // namespace faultrig
