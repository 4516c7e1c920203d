#include "campaign/shrink.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <numeric>

#include "campaign/failure.hpp"
#include "campaign/minimize.hpp"
#include "checkers/built_in_checks.hpp"
#include "checkers/parallel.hpp"
#include "harness/sim/order.hpp"
#include "nemesis/script.hpp"
#include "workloads/operation_script.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;

// How many seeds a candidate is tried with: few while much goes at once, then many.
constexpr std::size_t few_seeds = 8;
constexpr std::size_t many_seeds = 64;
constexpr int most_rounds = 3;

class Shrinker {
 public:
  Shrinker(const TargetManifest& manifest, const ShrinkOptions& options)
      : manifest_(manifest), options_(options) {}

  std::optional<Shrunk> carry_out(const RunPlan& plan) {
    best_ = plan;
    const std::optional<JudgedRun> run = try_out(plan);
    ++result_.runs;
    if (!run) return finished();
    result_.failure = failure_of(*run);
    if (result_.failure.empty()) return std::nullopt;
    result_.faults_before = run->record.faults.size();
    result_.operations_before = run->history.operations().size();
    if (const std::optional<sim::OrderSettings> order = sim::read_order(plan)) {
      return with_shorter_order(*order);
    }
    write_down(*run);
    shrink_both();
    shorten_faults();
    shorten_run();
    seeds_ = many_seeds;
    shrink_both();
    return finished();
  }

 private:
  Shrunk finished() {
    result_.plan = best_;
    result_.faults = best_.fault_script.size();
    result_.operations = best_.workload_script.size();
    result_.was_stopped = stopped_;
    return std::move(result_);
  }

  // Its steps are about the roles and operations of one seed, and its crashes are among them.
  Shrunk with_shorter_order(const sim::OrderSettings& order) {
    seeds_ = 1;
    const std::function<bool(const std::vector<sim::OrderStep>&)> still_fails =
        [&](const std::vector<sim::OrderStep>& steps) {
          RunPlan candidate = best_;
          sim::write_order(steps, candidate);
          return fails(std::move(candidate));
        };
    // The steps of the last operation are then left out like any that cannot be taken.
    for (int count = std::reduce(order.operations.begin(), order.operations.end()) - 1;
         count > 0 && best_.workload_script.empty(); --count) {
      RunPlan candidate = best_;
      candidate.backend_options.at("sim").set("order_operations", count);
      if (!fails(std::move(candidate))) break;
    }
    minimized(order.steps, still_fails, [this] { return is_stopped(); });
    Shrunk shrunk = finished();
    const JudgedRun run = simulate(best_, manifest_);
    shrunk.faults = run.record.faults.size();
    shrunk.operations = run.history.operations().size();
    return shrunk;
  }

  void shrink_both() {
    for (int round = 0; round < most_rounds; ++round) {
      const auto before = std::pair(best_.fault_script.size(), best_.workload_script.size());
      shrink_operations();
      shrink_faults();
      if (before == std::pair(best_.fault_script.size(), best_.workload_script.size())) return;
    }
  }

  // Once it is, it stays so.
  bool is_stopped() {
    if (!stopped_ && options_.should_stop && options_.should_stop()) stopped_ = true;
    return stopped_;
  }

  // Nothing when it was stopped before its end: what it had shown by then proves nothing.
  std::optional<JudgedRun> try_out(const RunPlan& plan) {
    SimulationExtras extras;
    extras.callbacks.should_stop = [this] { return std::string(is_stopped() ? "stopped" : ""); };
    JudgedRun run = simulate(plan, manifest_, extras);
    if (stopped_ && !run.record.interrupted.empty()) return std::nullopt;
    return run;
  }

  bool fails_with(RunPlan plan, std::uint64_t seed) {
    plan.seed = seed;
    plan.check_threads = 1;
    const std::optional<JudgedRun> run = try_out(plan);
    return run && shows(*run, result_.failure);
  }

  // True when it fails with its own seed or one next to it; then it is the best so far.
  bool fails(RunPlan candidate) {
    if (is_stopped()) return false;
    std::atomic<std::size_t> first{seeds_};
    std::atomic<std::uint64_t> runs{0};
    parallel_for(seeds_, options_.threads, [&](std::size_t i) {
      // One with a lower number fails already.
      if (first <= i || is_stopped()) return;
      ++runs;
      if (!fails_with(candidate, *candidate.seed + i)) return;
      std::size_t known = first;
      while (i < known && !first.compare_exchange_weak(known, i)) {
      }
    });
    result_.runs += runs;
    if (first == seeds_) return false;
    candidate.seed = *candidate.seed + first;
    best_ = std::move(candidate);
    result_.is_another = true;
    if (options_.progress) {
      options_.progress(fmt::format("{} faults, {} operations, {} runs", best_.fault_script.size(),
                                    best_.workload_script.size(), result_.runs));
    }
    return true;
  }

  // Faults and operations as scripts; final reads become operations like any other.
  void write_down(const JudgedRun& run) {
    const Time end = run.record.ended.value_or(Time(best_.duration));
    RunPlan faults_only = best_;
    faults_only.fault_script.clear();
    for (const FaultRecord& fault : run.record.faults) {
      if (fault.order.is_nil()) continue;
      faults_only.fault_script.push_back(script_step(fault, run.record.main_ended.value_or(end)));
    }
    RunPlan both = faults_only;
    for (const Operation& operation : run.history.operations()) {
      both.workload_script.push_back(
          to_step({operation.invoke_time - run.record.ready.value_or(Time{}),
                   static_cast<WorkerId>(operation.process % both.clients), operation.f,
                   operation.key, operation.input}));
    }
    both.workload_options.set("final_reads", false);
    both.progress = milliseconds(0);
    if (result_.failure != checks::convergence) both.convergence = milliseconds(0);
    both.duration = std::chrono::ceil<milliseconds>(end) + both.timeout;
    if (result_.failure != checks::progress && fails(both)) return;
    fails(faults_only);
  }

  void shrink_operations() {
    if (best_.workload_script.empty()) return;
    try_one_key();
    const std::function<bool(const std::vector<Options>&)> still_fails =
        [&](const std::vector<Options>& script) {
          if (script.empty()) return false;  // an empty script would be the random load
          RunPlan candidate = best_;
          candidate.workload_script = script;
          return fails(std::move(candidate));
        };
    minimized(best_.workload_script, still_fails, [this] { return is_stopped(); });
  }

  // Objects are independent for clients, so all but the one that failed can mostly go at once.
  void try_one_key() {
    const std::optional<JudgedRun> run = try_out(best_);
    if (!run) return;
    for (const Verdict& verdict : run->judgement.verdicts) {
      const auto* evidence = std::get_if<NotLinearizable>(&verdict.evidence);
      if (evidence == nullptr || !evidence->key) continue;
      RunPlan candidate = best_;
      std::erase_if(candidate.workload_script, [&](const Options& step) {
        return !step.has("key") || step.entries().at("key").value != *evidence->key;
      });
      if (candidate.workload_script.size() < best_.workload_script.size()) {
        fails(std::move(candidate));
      }
      return;
    }
  }

  void shrink_faults() {
    if (best_.fault_script.empty()) return;
    const std::function<bool(const std::vector<Options>&)> still_fails =
        [&](const std::vector<Options>& script) {
          RunPlan candidate = best_;
          candidate.fault_script = script;
          if (script.empty()) candidate.faults.clear();  // else they would be drawn again
          return fails(std::move(candidate));
        };
    minimized(best_.fault_script, still_fails, [this] { return is_stopped(); });
  }

  void shorten_faults() {
    for (std::size_t i = 0; i < best_.fault_script.size(); ++i) {
      for (std::int64_t length = length_of(i) / 2; length > 0; length /= 2) {
        RunPlan candidate = best_;
        candidate.fault_script[i].set("for_ms", length);
        if (!fails(std::move(candidate))) break;
      }
    }
  }
  std::int64_t length_of(std::size_t fault) const {
    return best_.fault_script[fault].integer("for_ms", 0, 0, INT64_MAX);
  }

  void shorten_run() {
    while (best_.duration > milliseconds(100)) {
      RunPlan candidate = best_;
      candidate.duration = best_.duration * 3 / 4;
      if (!fails(std::move(candidate))) return;
    }
  }

  const TargetManifest& manifest_;
  const ShrinkOptions& options_;
  std::size_t seeds_ = few_seeds;
  RunPlan best_;
  Shrunk result_;
  std::atomic<bool> stopped_{false};
};

}  // namespace

std::optional<Shrunk> shrink(const RunPlan& plan, const TargetManifest& manifest,
                             const ShrinkOptions& options) {
  return Shrinker(manifest, options).carry_out(plan);
}

}  // namespace faultrig
