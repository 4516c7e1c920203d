#include "campaign/shrink.hpp"

#include <algorithm>
#include <atomic>
#include <map>
#include <mutex>
#include <numeric>
#include <set>
#include <utility>

#include "campaign/branches.hpp"
#include "campaign/minimize.hpp"
#include "checkers/built_in_checks.hpp"
#include "harness/sim/order.hpp"
#include "nemesis/script.hpp"
#include "runner/backend.hpp"
#include "workloads/operation_script.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;

// How many seeds a candidate is tried with. In a simulation they are few while much is removed at
// once, and then many.
constexpr std::uint64_t costly_seeds = 4, few_seeds = 8, many_seeds = 64;
constexpr int max_rounds = 3;

// Runs one candidate with its own seed and the following ones, until one shows the failure.
class CandidateStrategy final : public Strategy {
 public:
  CandidateStrategy(RunRequest first, std::uint64_t seeds, const Finding& failure)
      : first_(std::move(first)), seeds_(seeds), failure_(failure) {}

  CampaignRules rules() const override { return {seeds_}; }

  std::vector<RunRequest> next_batch(Tally&) override {
    std::vector<RunRequest> batch(std::min(few_seeds, seeds_ - requested_), first_);
    for (RunRequest& request : batch) request.seed += requested_++;
    return batch;
  }

  RunRole inspect(std::size_t index, Trial& trial) override {
    ++runs_;
    // A shared past may have ordered a fault that the plan no longer has.
    const auto injected = std::ranges::count_if(
        trial.run.record.faults, [](const FaultRecord& fault) { return !fault.order.is_nil(); });
    const bool is_by_plan =
        first_.past.request_log.empty() || injected <= std::ssize(first_.plan->fault_script);
    if (is_by_plan && shows_failure(trial.result.findings, failure_)) {
      const std::lock_guard lock(mutex_);
      shown_.emplace(index, trial);
    }
    return RunRole::probe;
  }

  bool learn(std::size_t index, const RunResult&) override {
    const std::lock_guard lock(mutex_);
    if (auto shown = shown_.extract(index)) found_ = std::move(shown.mapped());
    return !found_;
  }

  std::optional<Trial>& found() { return found_; }
  std::uint64_t runs() const { return runs_; }

 private:
  RunRequest first_;
  std::uint64_t seeds_;
  const Finding& failure_;
  std::uint64_t requested_ = 0;
  std::atomic<std::uint64_t> runs_ = 0;
  std::mutex mutex_;
  std::map<std::size_t, Trial> shown_;  // by index in the batch
  std::optional<Trial> found_;
};

class Shrinker {
 public:
  Shrinker(Runner& runner, const Trial& original, const Finding& failure,
           const CampaignOptions& options, const std::function<void(const Shrunk&)>& on_smaller)
      : runner_(runner),
        original_(original),
        failure_(failure),
        options_{options.threads, options.cancellation, {}, options.observe},
        on_smaller_(on_smaller),
        is_simulated_(runner.traits().is_simulated),
        seeds_(is_simulated_ ? few_seeds : costly_seeds),
        plan_(derived_plan(original.request.plan.value_or(runner.experiment().plan), "shrunk")) {
    plan_.expected_verdict = "invalid";
    // After a restored past, the seed of a branch would take the place of each candidate's seed.
    if (!is_simulated_ && backend_options(plan_, plan_.backend).has("branch_seed")) {
      own_backend_options(plan_).set("branch_seed", 0);
    }
    const RunRecord& record = original.run.record;
    end_ = record.ended.value_or(Time(plan_.duration));
    for (const FaultRecord& fault : record.faults) {
      if (fault.order.is_nil()) continue;
      faults_.push_back({&fault, script_step(fault, record.main_ended.value_or(end_))});
    }
  }

  Shrunk run() {
    try {
      try_everything();
    } catch (...) {
      if (!result_.best) throw;
      result_.error = std::current_exception();
    }
    result_.was_cancelled = options_.cancellation.is_requested();
    return std::move(result_);
  }

 private:
  void try_everything() {
    const std::optional<sim::OrderSettings> order =
        is_simulated_ ? sim::read_order(plan_) : std::nullopt;
    if (order) {
      shorten_order(*order);
    } else if (is_simulated_) {
      write_down_operations();
      shrink_operations_and_faults();
      shorten_faults();
      shorten_run();
      seeds_ = many_seeds;
      shrink_operations_and_faults();
      try_partitions();
    } else {
      shrink_faults();
      try_partitions();
      if (!result_.best) fails_with(faults_, last_branch_point(original_.run.record, plan_));
    }
    if (!result_.best) fails(plan_);  // nothing can be left out
  }

  struct Step {
    const FaultRecord* fault;  // of the original run
    Options step;              // of a script, which may have been changed since
  };

  const Trial& best() const { return result_.best ? *result_.best : original_; }

  // Whether the candidate fails, which then becomes the best run. It is the same as the best run
  // up to `first_change`, if that is given.
  bool fails(RunPlan candidate, std::optional<Time> first_change = {}) {
    if (options_.cancellation.is_requested()) return false;
    const std::uint64_t seed = *candidate.seed;
    CandidateStrategy strategy({seed, std::move(candidate),
                                first_change ? past_before(*first_change, best()) : SharedPast()},
                               seeds_, failure_);
    const Tally tally = run_campaign(runner_, strategy, options_);
    result_.runs += strategy.runs();
    if (!strategy.found() && tally.error) std::rethrow_exception(tally.error);
    if (!strategy.found()) return false;
    result_.best = std::move(strategy.found());
    plan_ = *result_.best->request.plan;
    plan_.seed = result_.best->request.seed;
    if (on_smaller_) on_smaller_(result_);
    return true;
  }

  static RunPlan with_script(RunPlan plan, const std::vector<Step>& faults) {
    plan.fault_script.clear();
    for (const Step& one : faults) plan.fault_script.push_back(one.step);
    if (faults.empty()) plan.faults.clear();  // else they would be drawn again
    return plan;
  }

  bool fails_with(std::vector<Step> faults, Time first_change) {
    if (!fails(with_script(plan_, faults), first_change)) return false;
    faults_ = std::move(faults);
    return true;
  }

  // Late faults go first: that keeps most of the past, and with it the very anomaly.
  void shrink_faults() {
    using Indices = std::vector<std::size_t>;  // in `all`, descending
    const std::vector<Step> all = faults_;
    Indices kept(all.size());
    std::iota(kept.rbegin(), kept.rend(), std::size_t{0});
    std::set<Indices> tried;
    const auto still_fails = [&](const Indices& indices) {
      // Hardly any run fails without faults, and it takes all seeds to learn so: that comes last.
      if ((indices.empty() && kept.size() > 1) || !tried.insert(indices).second) return false;
      const std::size_t first_removed =
          *std::mismatch(kept.rbegin(), kept.rend(), indices.rbegin(), indices.rend()).first;
      std::vector<Step> faults;
      for (auto i = indices.rbegin(); i != indices.rend(); ++i) faults.push_back(all[*i]);
      if (!fails_with(std::move(faults), all[first_removed].fault->started)) return false;
      kept = indices;
      return true;
    };
    minimized<std::size_t>(kept, still_fails, options_.cancellation);
  }

  void try_partitions() {
    for (std::size_t i = faults_.size(); i-- > 0;) {
      const FaultRecord& fault = *faults_[i].fault;
      std::optional<Options> partition =
          cut_in_place_of(fault, faults_[i].step, static_cast<std::size_t>(plan_.nodes));
      if (!partition) continue;
      std::vector<Step> faults = faults_;
      faults[i].step = std::move(*partition);
      if (fails_with(std::move(faults), fault.started)) result_.replaced.push_back(fault);
    }
  }

  // The steps of an order are about the roles and operations of one seed, and include its crashes.
  void shorten_order(const sim::OrderSettings& order) {
    seeds_ = 1;
    // The steps of the last operation are then left out like any that cannot be taken.
    for (int count = std::reduce(order.operations.begin(), order.operations.end()) - 1;
         count > 0 && plan_.workload_script.empty(); --count) {
      RunPlan candidate = plan_;
      own_backend_options(candidate).set("order_operations", count);
      if (!fails(std::move(candidate))) break;
    }
    const auto still_fails = [&](const std::vector<sim::OrderStep>& steps) {
      RunPlan candidate = plan_;
      sim::write_order(steps, candidate);
      return fails(std::move(candidate));
    };
    minimized<sim::OrderStep>(order.steps, still_fails, options_.cancellation);
  }

  // Final reads become operations like any other.
  void write_down_operations() {
    const JudgedRun& run = original_.run;
    RunPlan scripted = with_script(plan_, faults_);
    scripted.workload_script.clear();
    for (const Operation& operation : run.history.operations()) {
      scripted.workload_script.push_back(
          to_step({operation.invoke_time - run.record.ready.value_or(Time{}),
                   static_cast<WorkerId>(operation.process % scripted.clients), operation.f,
                   operation.key, operation.input}));
    }
    scripted.workload_options.set("final_reads", false);
    scripted.progress = milliseconds(0);
    if (failure_.check != checks::convergence) scripted.convergence = milliseconds(0);
    scripted.duration = std::chrono::ceil<milliseconds>(end_) + scripted.timeout;
    if (failure_.check != checks::progress && fails(std::move(scripted))) return;
    fails_with(faults_, end_);
  }

  void shrink_operations_and_faults() {
    for (int round = 0; round < max_rounds; ++round) {
      const auto before = std::pair(faults_.size(), plan_.workload_script.size());
      shrink_operations();
      shrink_faults();
      if (before == std::pair(faults_.size(), plan_.workload_script.size())) return;
    }
  }

  void shrink_operations() {
    if (plan_.workload_script.empty()) return;
    try_one_key();
    const auto still_fails = [&](const std::vector<Options>& script) {
      if (script.empty()) return false;  // an empty script would be the random load
      RunPlan candidate = plan_;
      candidate.workload_script = script;
      return fails(std::move(candidate));
    };
    minimized<Options>(plan_.workload_script, still_fails, options_.cancellation);
  }

  // Objects are independent for clients, so all but the one that failed can mostly go at once.
  void try_one_key() {
    for (const Verdict& verdict : best().run.judgement.verdicts) {
      const auto* evidence = std::get_if<NotLinearizable>(&verdict.evidence);
      if (evidence == nullptr || !evidence->key) continue;
      RunPlan candidate = plan_;
      const std::size_t removed =
          std::erase_if(candidate.workload_script, [&](const Options& step) {
            return !step.has("key") || step.entries().at("key").value != *evidence->key;
          });
      if (removed > 0) fails(std::move(candidate));
      return;
    }
  }

  void shorten_faults() {
    for (std::size_t i = 0; i < faults_.size(); ++i) {
      std::int64_t length = faults_[i].step.integer("for_ms", 0, 0, INT64_MAX);
      while ((length /= 2) > 0) {
        std::vector<Step> faults = faults_;
        faults[i].step.set("for_ms", length);
        if (!fails_with(std::move(faults), faults_[i].fault->started)) break;
      }
    }
  }

  void shorten_run() {
    while (plan_.duration > milliseconds(100)) {
      RunPlan candidate = plan_;
      candidate.duration = plan_.duration * 3 / 4;
      if (!fails(std::move(candidate))) return;
    }
  }

  Runner& runner_;
  const Trial& original_;
  const Finding& failure_;
  CampaignOptions options_;
  const std::function<void(const Shrunk&)>& on_smaller_;
  bool is_simulated_;
  std::uint64_t seeds_;
  RunPlan plan_;              // of the best run
  std::vector<Step> faults_;  // of the best run, in the order of their starts
  Time end_{};                // of the original run
  Shrunk result_;
};

}  // namespace

Shrunk shrink(Runner& runner, const Trial& original, const Finding& failure,
              const CampaignOptions& options,
              const std::function<void(const Shrunk&)>& on_smaller) {
  return Shrinker(runner, original, failure, options, on_smaller).run();
}

}  // namespace faultrig
