#include "campaign/seeds.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <mutex>
#include <optional>

#include "campaign/ending.hpp"
#include "checkers/history/shown_text.hpp"
#include "reports/words.hpp"
#include "runner/interruption.hpp"
#include "runner/output.hpp"

namespace faultrig {
namespace {

class AttemptStrategy final : public Strategy {
 public:
  AttemptStrategy(const RunPlan& plan, std::uint64_t first_seed, const AttemptOptions& options)
      : plan_(plan), first_seed_(first_seed), options_(options) {}

  CampaignRules rules() const override {
    return {static_cast<std::uint64_t>(plan_.expected_attempts),
            options_.threads == 1 && plan_.expected_finding.empty()};
  }

  std::vector<RunRequest> next_batch(Tally& tally) override {
    const std::uint64_t left = tally.rules.max_runs - requested_;
    std::vector<RunRequest> batch(options_.threads > 1 ? left : std::min<std::uint64_t>(left, 1));
    for (RunRequest& request : batch) {
      request = {.seed = first_seed_ + requested_++, .is_stored = options_.threads == 1};
      if (requested_ == 1) continue;
      if (options_.variation != nullptr) {
        request.plan = options_.variation->with_other_faults(request.seed);
      }
      if (!request.is_stored) continue;
      fmt::print(
          "{} yet; attempt {} of {} with seed {}{}\n",
          plan_.expected_finding.empty() ? "no invalid run" : "no run with the expected finding",
          requested_, tally.rules.max_runs, request.seed,
          request.plan ? " and faults " + listed(request.plan->faults) : "");
      std::fflush(stdout);
    }
    return batch;
  }

  RunRole inspect(std::size_t, Trial& trial) override {
    const std::lock_guard lock(mutex_);
    // The output of a run with an unconfirmed finding would call it invalid.
    if (!trial.request.is_stored && trial.unconfirmed.empty() && is_worst_so_far(trial.result)) {
      worst_unreported_ = trial;
    }
    return trial.request.plan ? RunRole::variant : RunRole::sample;
  }

  bool learn(std::size_t, const RunResult& result) override {
    if (result.validity == Validity::invalid) {
      return plan_.expected_verdict == "invalid" && !meets_expectation(plan_, result);
    }
    return result.exit_code == ExitCode::valid || result.exit_code == ExitCode::unknown;
  }

  const std::optional<Trial>& worst_unreported() const { return worst_unreported_; }

 private:
  bool is_worst_so_far(const RunResult& result) const {
    if (!worst_unreported_) return true;
    const RunResult& known = worst_unreported_->result;
    return known.validity < result.validity ||
           worse(known.exit_code, result.exit_code) != known.exit_code;
  }

  const RunPlan& plan_;
  std::uint64_t first_seed_;
  const AttemptOptions& options_;
  std::uint64_t requested_ = 0;
  std::mutex mutex_;
  std::optional<Trial> worst_unreported_;
};

}  // namespace

std::vector<RunRequest> SeedStrategy::next_batch(Tally&) {
  // Threads wait for each other at the end of a batch, which is negligible at this size.
  constexpr std::size_t batch_size = 1'024;
  std::vector<RunRequest> batch;
  while (batch.size() < batch_size && requested_ < seeds_.count()) {
    batch.push_back({.seed = seeds_.first + requested_++});
  }
  return batch;
}

ExitCode run_attempts(Runner& runner, std::uint64_t first_seed, const AttemptOptions& options) {
  return runner.host([&] {
    const Interruption interruption;
    AttemptStrategy strategy(runner.experiment().plan, first_seed, options);
    const Tally tally = run_campaign(runner, strategy,
                                     {.threads = options.threads,
                                      .cancellation = interruption.cancellation(),
                                      .makes_controls = options.makes_controls});
    ExitCode code = ExitCode::valid;
    const std::optional<Trial>& worst = strategy.worst_unreported();
    if (worst && !tally.first_failure && tally.unconfirmed.empty()) {
      code = report_errors([&] { runner.present(*worst); });
      if (worst->result.validity != Validity::valid) code = worse(code, worst->result.exit_code);
    }
    if (tally.stored_codes.size() > 1 || options.threads > 1) {
      fmt::print("{} of {} attempts: {} valid, {} invalid, {} unknown\n", tally.runs(),
                 tally.rules.max_runs, tally.valid, tally.invalid, tally.unknown);
      print_tally(tally);
    }
    const std::string& expected = runner.experiment().plan.expected_finding;
    if (tally.invalid > 0 && !expected.empty() && !tally.met_expectation) {
      fmt::print("no attempt had the expected finding, `{}`\n", visible_line(expected));
    }
    const bool is_control = tally.first_failure && !tally.first_failure->request.control_of.empty();
    return worse(code, end_campaign(runner, tally,
                                    is_control ? "a control run found an anomaly"
                                               : "the attempt that failed"));
  });
}

}  // namespace faultrig
