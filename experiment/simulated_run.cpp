#include "experiment/simulated_run.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "experiment/conduct.hpp"
#include "experiment/rule_watch.hpp"
#include "experiment/targets.hpp"
#include "harness/sim/sim_cluster.hpp"
#include "harness/sim/steering.hpp"
#include "workloads/workload.hpp"

namespace faultrig {
namespace {

const SimulatedTarget& simulated_target_of(const RunPlan& plan, const TargetManifest& manifest) {
  const SimulatedTarget* target = find_simulated_target(manifest);
  if (target != nullptr) return *target;
  throw place_of(plan, "run.backend")
      .error(fmt::format(
                 "target `{}` cannot be simulated: it is only available as an ordinary program",
                 manifest.name),
             fmt::format("use --backend local; only programs written with a kit (`faultrig init "
                         "python`) and these targets can be simulated: {}",
                         fmt::join(simulated_targets(), ", ")));
}

void refuse_impossible(const RunPlan& plan, const TargetManifest& manifest) {
  if (plan.capture) {
    throw place_of(plan, "run.capture")
        .error("a simulation has no packets to capture", "omit --capture, or use --backend local");
  }
  check_target(plan, manifest);
}

sim::SimulationSettings settings_of(const ReadySimulation& ready, std::uint64_t seed,
                                    const SimulationExtras& extras) {
  sim::SimulationSettings settings = ready.settings.with(seed);
  settings.keeps_all_trace = extras.folder != nullptr || extras.on_trace;
  settings.recording = extras.recording;
  return settings;
}

// Keeps the history, tells the nodes when they are left alone, and what broke inside them.
class SimulationWatch final : public RunObserver {
 public:
  SimulationWatch(const RunPlan& plan, const SimulatedTarget& target, sim::Simulation& simulation,
                  const SimulationExtras& extras)
      : target_(target), simulation_(simulation), extras_(extras) {
    constexpr std::int64_t most_expected = 100'000;  // a plan may ask for more than ever comes
    const auto seconds = std::chrono::ceil<std::chrono::seconds>(plan.duration).count();
    history_.expect(static_cast<std::size_t>(std::min(plan.rate * seconds * 5 / 4, most_expected)));
  }

  RunHooks attach(RunParts&) override {
    return {.on_event = true,
            .on_trace = extras_.on_trace != nullptr,
            .on_progress = extras_.on_progress != nullptr,
            .on_tick = true,
            .has_seen_enough = extras_.ends_when_broken,
            .min_rest = target_.rest};
  }
  void on_event(const Event& event) override {
    history_.add(event, event.index + 1);
    if (extras_.on_event) extras_.on_event(event);
  }
  void on_trace(const TraceEvent& event) override { extras_.on_trace(event); }
  void on_progress(const RunProgress& progress) override { extras_.on_progress(progress); }
  Stop on_tick() override {
    Stop stop = extras_.should_stop ? extras_.should_stop() : Stop();
    if (!simulation_.given_up().empty()) stop = Stop(simulation_.given_up());
    return stop;
  }
  Stop has_seen_enough() override {
    return simulation_.violations().empty() ? Stop() : Stop("an invariant is broken");
  }
  void after_rest() override { simulation_.at_rest(); }

  void note_in(RunRecord& record) override {
    record.simulation =
        SimulationRecord{simulation_.digest().text(), simulation_.steps(), simulation_.events()};
    record.messages = simulation_.messages();
    for (const sim::SeenViolation& seen : simulation_.violations()) {
      record.broken_invariants.push_back({seen.violation.property, seen.violation.what,
                                          seen.violation.circumstances, seen.at, seen.node,
                                          seen.step, seen.violation.is_about_answer});
    }
  }

  History history() { return history_.finish(); }

 private:
  const SimulatedTarget& target_;
  sim::Simulation& simulation_;
  const SimulationExtras& extras_;
  HistoryBuilder history_;
};

// A run whose plan has an order.
class OrderedRun final : public RunObserver {
 public:
  OrderedRun(sim::Simulation& simulation, const sim::OrderSettings& order, sim::Chooser* chooser)
      : listed_(order.steps),
        steering_(simulation, order, chooser != nullptr ? *chooser : listed_) {}

  sim::Steering& steering() { return steering_; }
  RunHooks attach(RunParts& parts) override {
    folder_ = parts.folder;
    return {.on_tick = true};
  }
  Stop on_tick() override {
    return steering_.is_dropped() ? Stop("its order was dropped") : Stop();
  }
  void note_in(RunRecord& record) override {
    const std::size_t others = record.faults.size();
    steering_.add_crashes(record.faults);
    for (std::size_t i = others; i < record.faults.size() && folder_ != nullptr; ++i) {
      LineFile(folder_->file("faults.jsonl")).append(to_stored_line(record.faults[i]));
    }
  }

 private:
  sim::ListedOrder listed_;
  sim::Steering steering_;
  const RunFolder* folder_ = nullptr;
};

// `messages` may be nullptr.
JudgedRun simulate_and_note(const ReadySimulation& ready, std::uint64_t seed,
                            const SimulationExtras& extras, MessageLog* messages) {
  RunPlan plan = ready.plan;
  plan.seed = seed;
  const SimulatedTarget& target = simulated_target_of(plan, ready.manifest);
  sim::Simulation simulation(target, settings_of(ready, seed, extras));
  if (messages != nullptr) {
    messages->topics = target.topics;
    simulation.note_messages(*messages);
  }
  if (extras.listener != nullptr) simulation.tell(*extras.listener);
  sim::SimCluster cluster(simulation, extras.folder, ready.manifest.membership);
  Workload workload = ready.workload();
  plan.stop_on_anomaly = plan.stop_on_anomaly || extras.ends_when_broken;
  SimulationWatch watch(plan, target, simulation, extras);
  std::vector<RunObserver*> observers = {&watch};
  std::optional<OrderedRun> ordered;
  if (const std::optional<sim::OrderSettings> order = sim::read_order(plan)) {
    observers.push_back(&ordered.emplace(simulation, *order, extras.chooser));
    workload.main = ordered->steering().gate(std::move(workload.main));
  }
  sim::SimDriver driver(simulation, ordered ? &ordered->steering() : nullptr);
  RunRecord record = conduct(plan, ready.manifest, {ready.faults, workload},
                             {cluster, driver, extras.folder, simulation.chance()}, observers);
  return judge_run(std::move(record), watch.history(), workload);
}

}  // namespace

ReadySimulation ready_simulation(const RunPlan& plan, const TargetManifest& manifest,
                                 FaultChoice faults, WorkloadMaker workload) {
  refuse_impossible(plan, manifest);
  sim::SeededSettings settings = sim::read_settings(plan, target_options(plan, manifest));
  settings.common.kept_trace_events.insert(manifest.leader_event);
  if (!manifest.catch_up.event.empty())
    settings.common.kept_trace_events.insert(manifest.catch_up.event);
  for (std::string& event : events_of(read_rules(manifest, plan))) {
    settings.common.kept_trace_events.insert(std::move(event));
  }
  for (const Options& step : plan.fault_script) {
    for (const char* key : {"wait", "trigger"}) {
      if (step.has(key)) settings.common.kept_trace_events.insert(step.text(key, ""));
    }
  }
  return {plan, manifest, std::move(settings), std::move(faults), std::move(workload)};
}

ReadySimulation read_simulation(const RunPlan& plan, const TargetManifest& manifest) {
  const FaultScene scene =
      with_manifest(scene_before("sim", plan.nodes, sim::sim_cannot), manifest);
  return ready_simulation(plan, manifest, read_faults(plan, scene), read_workload(plan));
}

JudgedRun simulate(const RunPlan& plan, const TargetManifest& manifest,
                   const SimulationExtras& extras) {
  return simulate(read_simulation(plan, manifest), plan.seed.value(), extras);
}

JudgedRun simulate(const ReadySimulation& ready, std::uint64_t seed,
                   const SimulationExtras& extras) {
  return simulate_and_note(ready, seed, extras, nullptr);
}

std::optional<MessageLog> messages_again(const ReadySimulation& ready, const RunRecord& record,
                                         Time until) {
  if (!record.simulation || !record.plan.seed) return std::nullopt;
  MessageLog log(until);
  const JudgedRun again = simulate_and_note(ready, *record.plan.seed, {}, &log);
  if (again.record.simulation->digest != record.simulation->digest) return std::nullopt;
  return log;
}

void check_simulable(const ReadySimulation& ready) {
  try {
    sim::Simulation(simulated_target_of(ready.plan, ready.manifest),
                    settings_of(ready, ready.plan.seed.value(), {}));
  } catch (const UsageError& error) {
    if (!error.file.empty()) throw;
    throw place_of(ready.plan, "target").error(error.message, error.hint);  // it knows no files
  }
}

void check_simulable(const RunPlan& plan, const TargetManifest& manifest) {
  check_simulable(read_simulation(plan, manifest));
}

}  // namespace faultrig
