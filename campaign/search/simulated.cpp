#include "campaign/search/simulated.hpp"

#include <algorithm>
#include <memory>
#include <new>
#include <utility>

#include "campaign/search/plan_ground.hpp"
#include "checkers/models/catalog.hpp"
#include "experiment/rule_watch.hpp"
#include "harness/sim/sim_cluster.hpp"

namespace faultrig {
namespace {

// Putting a run together and judging it takes as long as so many events.
constexpr std::uint64_t events_of_any_run = 500;

using Judge = std::function<SeedOutcome(const JudgedRun&, std::uint64_t)>;

std::optional<SearchedRun> run_and_listen(const ReadySimulation& ready, std::uint64_t seed,
                                          const Judge& judge,
                                          const std::function<bool()>& should_stop) {
  NoteTaker notes;
  SimulationExtras extras;
  extras.listener = &notes;
  bool was_stopped = false;
  if (should_stop) {
    extras.callbacks.should_stop = [&] {
      was_stopped = was_stopped || should_stop();
      return std::string(was_stopped ? "stopped" : "");
    };
  }
  SearchedRun searched;
  try {
    JudgedRun run = simulate(ready, seed, extras);
    if (was_stopped) return std::nullopt;
    searched = searched_run_of(run.record, run.history.operations());
    searched.outcome = judge(run, seed);
    searched.notes = notes.take();
    searched.work = static_cast<double>(run.record.simulation->events + events_of_any_run);
  } catch (const std::bad_alloc&) {
    searched.outcome.seed = seed;
    searched.outcome.reason = "there was no memory left for the run";
    searched.outcome.why = {UnknownCause::out_of_memory};
  }
  return searched;
}

Options& options_of_simulation(RunPlan& plan) {
  return plan.backend_options.try_emplace("sim", plan.file, "sim").first->second;
}

// What is promised in time is promised for the network and the load of the plan. A workload in a
// file judges by times as its author likes.
bool may_judge_by_time(const ReadySimulation& ready) {
  const auto has_deadline = [](const Rule& rule) { return rule.form == Rule::Form::then; };
  return ready.plan.convergence.count() > 0 || is_script_name(ready.plan.workload) ||
         std::ranges::any_of(read_rules(ready.manifest, ready.plan), has_deadline);
}

}  // namespace

JudgedRun simulate_and_listen(const ReadySimulation& ready, std::uint64_t seed,
                              std::vector<std::uint32_t>& behaviour) {
  NoteTaker notes;
  SimulationExtras extras;
  extras.listener = &notes;
  JudgedRun run = simulate(ready, seed, extras);
  for (const Feature& feature : behaviour_of(notes.take(), run.record.faults)) {
    behaviour.push_back(feature.what);
  }
  return run;
}

SearchGround simulated_ground(const ReadySimulation& ready, Judge judge) {
  const auto can = [](Capability capability) { return sim::sim_cannot(capability).empty(); };
  SearchGround ground = ground_of_plan(ready.plan, ready.manifest, ready.faults, can);
  ground.means.shortest_run = std::chrono::seconds(1);
  ground.means.shortest_storm = std::chrono::milliseconds(400);
  const bool is_timed = may_judge_by_time(ready);
  ground.means.takes_loads = !is_timed && ready.plan.workload_script.empty();
  ground.means.branch = [](const RunBranches& branches, RunPlan& plan) {
    Value::List texts;
    for (const auto& [at, number] : branches) texts.emplace_back(to_text(sim::Branch{at, number}));
    options_of_simulation(plan).set("branches", Value(std::move(texts)));
  };
  const Options given = backend_options(ready.plan, "sim");
  if (!is_timed && !given.has("latency_min_us") && !given.has("latency_max_us")) {
    ground.means.slow_down = [](std::chrono::milliseconds latency, RunPlan& plan) {
      Options& options = options_of_simulation(plan);
      options.set("latency_min_us", latency.count() * 100);
      options.set("latency_max_us", latency.count() * 1'000);
    };
  }
  ground.run = [&ready, judge = std::move(judge)](const RunPlan& plan, const RunVariant& variant,
                                                  const auto& should_stop) {
    const std::uint64_t seed = plan.seed.value();
    if (variant.is_seed_alone()) return run_and_listen(ready, seed, judge, should_stop);
    return run_and_listen(read_simulation(plan, ready.manifest), seed, judge, should_stop);
  };
  return ground;
}

}  // namespace faultrig
