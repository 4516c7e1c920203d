#include "campaign/campaign.hpp"

#include <algorithm>
#include <atomic>
#include <mutex>
#include <new>
#include <stdexcept>

#include "checkers/built_in_checks.hpp"
#include "checkers/parallel.hpp"
#include "experiment/suspicion.hpp"

namespace faultrig {
namespace {

// A run that waits for the earlier ones of its batch to be counted.
struct FinishedRun {
  RunRole role = RunRole::probe;
  RunResult result;
  std::string folder;                 // its folder; empty unless it has been stored and reported
  std::optional<Trial> failure = {};  // kept only if it may become the first failure
  std::vector<FinishedRun> controls = {};  // its invalid control runs
};

// Keeps the worst verdict of each checker in `checks`.
void keep_worst_verdicts(const RunResult& result, std::vector<Verdict>& checks) {
  for (const Verdict& verdict : result.verdicts) {
    const auto worst = std::ranges::find(checks, verdict.checker, &Verdict::checker);
    if (worst == checks.end()) {
      checks.push_back(verdict);
    } else if (worst->validity < verdict.validity) {
      *worst = verdict;
    }
  }
}

bool counts_in_tally(const FinishedRun& run, const Tally& tally) {
  const bool is_invalid = run.result.validity == Validity::invalid;
  switch (run.role) {
    case RunRole::probe:
      return is_invalid;
    case RunRole::repeat:
      return is_invalid && tally.invalid == 0;
    case RunRole::abandoned:
      return false;
    default:
      return true;
  }
}

void count_run(FinishedRun& run, std::uint64_t seed, const RunPlan& plan, Tally& tally) {
  if (!counts_in_tally(run, tally)) return;
  const RunResult& result = run.result;
  const bool is_unknown = result.validity == Validity::unknown;
  const bool is_stored = !run.folder.empty();
  if (result.validity == Validity::invalid) {
    ++tally.invalid;
    ++tally.anomalies[result.findings.empty() ? "anomaly" : result.findings.front().name()];
    if (!tally.first_failure) {
      tally.first_failure = std::move(run.failure);
      tally.first_failure_number = tally.runs();
    }
  } else {
    ++(is_unknown ? tally.unknown : tally.valid);
  }
  if (meets_expectation(plan, result)) tally.met_expectation = true;
  const bool is_suspicious = is_unknown && !traits_of(plan.backend).is_deterministic &&
                             suspicion_in(result.verdicts) != nullptr;
  if (is_stored) {
    const bool is_tolerated =
        run.role == RunRole::variant && !is_suspicious && result.exit_code == ExitCode::unknown;
    tally.stored_codes.push_back(is_tolerated ? ExitCode::valid : result.exit_code);
    tally.last_stored_code = result.exit_code;
  }
  if (is_stored && is_unknown) tally.unknown_folders.push_back(run.folder);
  if (run.role != RunRole::sample) {
    ++tally.variants;
    if (is_unknown) ++tally.unknown_variants;
    if (!is_suspicious) return;
    ++tally.suspicious_variants;
    tally.unknowns.add(result.why(), result.reason());
    return;
  }
  merge_script_metrics(result.figures, tally.figures);
  if (is_unknown) tally.unknowns.add(result.why(), result.reason());
  if (tally.rules.is_random_sample && !is_stored && lacks_evidence(result.verdicts)) {
    tally.weak_seeds.push_back(seed);
  } else {
    keep_worst_verdicts(result, tally.checks);
  }
}

class CampaignLoop {
 public:
  CampaignLoop(Runner& runner, Strategy& strategy, const CampaignOptions& options)
      : runner_(runner),
        strategy_(strategy),
        options_(options),
        keeps_order_(runner.traits().is_deterministic),
        own_controls_(runner, options.cancellation),
        controls_(options.controls != nullptr ? *options.controls : own_controls_),
        tally_{strategy.rules()} {}

  Tally run() {
    while (!is_over_ && !is_cancelled_ && !error_) catch_errors([this] { run_batch(); });
    if (error_ && tally_.invalid == 0) std::rethrow_exception(error_);
    tally_.error = error_;
    tally_.was_cancelled = is_cancelled_;
    tally_.doubt = strategy_.doubt();
    tally_.unconfirmed = controls_.unconfirmed();
    return std::move(tally_);
  }

 private:
  // After an error in run `index`, no later run starts, and those under way are cut short.
  void catch_errors(const std::function<void()>& step, std::size_t index = 0) {
    try {
      step();
    } catch (...) {
      const std::lock_guard lock(mutex_);
      if (!error_) error_ = std::current_exception();
      end_ = std::min<std::size_t>(end_, index);
    }
  }

  void run_batch() {
    assert_that(finished_.empty(), "earlier runs are counted before the strategy chooses more");
    const std::uint64_t invalid = tally_.invalid;
    batch_ = strategy_.next_batch(tally_);
    if (tally_.invalid < invalid) throw std::logic_error("a strategy has dropped an invalid run");
    is_over_ = batch_.empty();
    next_ = 0;
    end_ = batch_.size();
    const std::size_t threads = std::min<std::size_t>(options_.threads, batch_.size());
    parallel_for(batch_.size(), static_cast<unsigned>(threads),
                 [this](std::size_t index) { catch_errors([&] { run_one(index); }, index); });
    // Finished runs may still wait behind one that was cut short or has thrown.
    while (!finished_.empty()) catch_errors([this] { count_next(); });
  }

  void run_one(std::size_t index) {
    RunRequest& request = batch_[index];
    const Cancellation cancellation([this, index] {
      return index < end_ ? options_.cancellation.reason() : Stop("the run is no longer needed");
    });
    // A stored run reports its own interruption, and then counts like any other.
    std::optional<Trial> trial;
    std::vector<Trial> controls;
    const auto review = [&](Trial& finished) {
      if (options_.makes_controls) {
        controls = controls_.review(finished);
      } else {
        note_pending_controls(finished);
      }
    };
    if (request.is_stored || !cancellation.is_requested()) {
      strategy_.prepare(request);
      if (request.is_stored) request.before_report = review;
      trial = try_run(request, cancellation);
      trial->request.before_report = nullptr;
    }
    const bool is_cut_short = !trial || (trial->was_cancelled && !request.is_stored);
    if (is_cut_short && index < end_ && !(trial && trial->had_known_symptom)) is_cancelled_ = true;
    if (!trial) return;
    // Limits on metrics apply to all runs together; end_campaign checks them.
    if (!request.is_stored) trial->result.ignore(limits_verdict);
    if (is_cut_short) ignore_goals(trial->result);
    const bool has_finding = trial->result.validity == Validity::invalid;
    if (has_finding) strategy_.preview(*trial);
    if (!request.is_stored) review(*trial);
    // The interruption came during its control runs.
    const bool is_open = !trial->unconfirmed.empty() || trial->result.validity == Validity::unknown;
    if (is_open && options_.cancellation.is_by_signal()) is_cancelled_ = true;
    if (options_.observe) options_.observe(*trial);
    if (is_cut_short && !has_finding) return;
    record(index, std::move(*trial), std::move(controls));
  }

  // Lets the strategy classify a finished run, and queues the run for counting.
  // The run is counted even if the strategy throws.
  void record(std::size_t index, Trial trial, std::vector<Trial> controls) {
    // A run that the strategy chooses because of this one must not be counted before it.
    std::unique_lock order_lock(live_record_mutex_, std::defer_lock);
    if (!keeps_order_) order_lock.lock();
    FinishedRun run{RunRole::probe, trial.result,
                    trial.request.is_stored ? trial.folder.string() : ""};
    catch_errors(
        [&] {
          run.role = strategy_.inspect(index, trial);
          for (const Trial& control : controls) strategy_.inspect_control(control);
        },
        index + 1);
    if (run.role == RunRole::abandoned && trial.request.chooser == nullptr) {
      run.role = RunRole::probe;
    }
    if (run.role == RunRole::probe && !trial.unconfirmed.empty()) run.role = RunRole::variant;
    const bool is_invalid = run.result.validity == Validity::invalid;
    // The strategy may correct a result, but cannot take back an invalid one.
    if (is_invalid) {
      trial.result = run.result;
    } else {
      run.result = trial.result;
    }
    for (Trial& control : controls) {
      if (control.result.validity != Validity::invalid) continue;
      const RunResult result = control.result;
      run.controls.push_back({RunRole::repeat, result, "", std::move(control)});
    }

    const std::lock_guard lock(mutex_);
    if (is_invalid && run.role != RunRole::abandoned) {
      const bool is_first_expected = !keeps_order_ && run.role == RunRole::sample &&
                                     !tally_.met_expectation &&
                                     meets_expectation(runner_.experiment().plan, run.result);
      if (is_first_expected) tally_.first_failure.reset();
      if (!tally_.first_failure) run.failure = std::move(trial);
      if (tally_.rules.stops_at_failure) end_ = std::min<std::size_t>(end_, index + 1);
    }
    finished_.emplace(index, std::move(run));
    while (keeps_order_ ? finished_.contains(next_) : !finished_.empty()) count_next();
  }

  Trial try_run(const RunRequest& request, const Cancellation& cancellation) {
    try {
      return runner_.run(request, cancellation);
    } catch (const std::bad_alloc&) {
      if (request.is_stored) throw;
      return {request, unfinished_result(UnknownCause::out_of_memory, "the run ran out of memory")};
    }
  }

  // Counts the finished run with the lowest index. The caller holds `mutex_`, or is the only
  // thread.
  void count_next() {
    assert_that(!finished_.empty(), "a run has finished before it is counted");
    auto first = finished_.extract(finished_.begin());
    const std::size_t index = first.key();
    FinishedRun& run = first.mapped();
    next_ = index + 1;
    // A deterministic run after the end of the campaign must not make the tally depend on the
    // number of threads, so it counts only if it changes the verdict.
    if (is_over_ && keeps_order_ && run.role != RunRole::abandoned) run.role = RunRole::repeat;
    const RunPlan& plan = runner_.experiment().plan;
    count_run(run, batch_[index].seed, plan, tally_);
    for (FinishedRun& control : run.controls) count_run(control, batch_[index].seed, plan, tally_);
    if (is_over_ && keeps_order_) return;
    is_over_ = is_over_ || !strategy_.learn(index, run.result) ||
               (tally_.rules.stops_at_failure && tally_.invalid > 0);
    if (is_over_) end_ = std::min<std::size_t>(end_, keeps_order_ ? next_ : 0);
    if (options_.progress) options_.progress(tally_);
  }

  Runner& runner_;
  Strategy& strategy_;
  const CampaignOptions& options_;
  bool keeps_order_;  // whether runs are counted in the order of their batch
  ControlRuns own_controls_;
  ControlRuns& controls_;
  std::vector<RunRequest> batch_;
  std::atomic<std::size_t> end_ = 0;  // runs of the batch from this index on are not needed
  std::atomic<bool> is_cancelled_ = false;
  std::mutex live_record_mutex_;  // is taken before mutex_
  std::mutex mutex_;              // guards the members below
  Tally tally_;
  std::map<std::size_t, FinishedRun> finished_;  // by index
  std::size_t next_ = 0;                         // the index that is counted next
  bool is_over_ = false;
  std::exception_ptr error_;  // the first one
};

bool is_lack_of_evidence(const WhyUnknown& why) {
  switch (why.cause) {
    case UnknownCause::fault_missed:
    case UnknownCause::fault_without_effect:
    case UnknownCause::none_after_fault:
    case UnknownCause::none_under_faults:
    case UnknownCause::too_few_changes:
    case UnknownCause::nothing_shown:
    case UnknownCause::untried_rule:
      return true;
    case UnknownCause::no_success:
      return !why.subject.empty();  // without a subject, no operation of any kind succeeded
    default:
      return false;
  }
}

}  // namespace

void ignore_goals(RunResult& result) {
  const auto is_goal = [](const std::string& check) {
    return check == checks::service_limits || check == checks::availability ||
           check.starts_with("challenge-");
  };
  for (const Verdict& verdict : std::vector(result.verdicts)) {
    if (is_goal(verdict.checker)) result.ignore(verdict.checker);
  }
  std::erase_if(result.findings, [&](const Finding& finding) { return is_goal(finding.check); });
}

Validity validity_of(const Tally& tally) {
  if (tally.invalid > 0) return Validity::invalid;
  const std::uint64_t weak = tally.weak_seeds.size();
  const bool is_inconclusive = tally.valid == 0 || tally.doubt || !tally.unconfirmed.empty() ||
                               tally.suspicious_variants > 0 ||
                               tally.unknown - tally.unknown_variants > weak ||
                               !are_weak_runs_tolerable(weak, tally.runs() - tally.variants);
  return is_inconclusive ? Validity::unknown : Validity::valid;
}

Tally run_campaign(Runner& runner, Strategy& strategy, const CampaignOptions& options) {
  return CampaignLoop(runner, strategy, options).run();
}

void UnknownRuns::add(const WhyUnknown& why, const std::string& reason, std::uint64_t runs) {
  Group& group = groups_.try_emplace(why, Group{reason}).first->second;
  group.reasons_differ = group.reasons_differ || reason != group.first_reason;
  group.runs += runs;
}

std::map<std::string, std::uint64_t> UnknownRuns::counts() const {
  std::map<std::string, std::uint64_t> counts;
  for (const auto& [why, group] : groups_) {
    counts[(group.reasons_differ ? "for example: " : "") + group.first_reason] += group.runs;
  }
  return counts;
}

bool lacks_evidence(std::span<const Verdict> verdicts) {
  bool is_weak = false;
  for (const Verdict& verdict : verdicts) {
    if (verdict.validity == Validity::valid) continue;
    if (verdict.validity == Validity::invalid || !is_lack_of_evidence(verdict.why)) return false;
    is_weak = true;
  }
  return is_weak;
}

std::optional<NondeterministicNode> find_nondeterministic_node(const RunRecord& record) {
  for (const NodeRecord& node : record.nodes) {
    if (!node.end_causes.contains(EndCause::differing_answers)) continue;
    return NondeterministicNode{node.name,
                                node.deaths.empty() ? node.down_at_end : node.deaths.front()};
  }
  return std::nullopt;
}

}  // namespace faultrig
