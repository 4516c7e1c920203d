#include "campaign/live_selftest.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <mutex>
#include <utility>
#include <vector>

#include "checkers/parallel.hpp"
#include "runner/subprocess_runner.hpp"

namespace faultrig {
namespace {

class LiveSelftest {
 public:
  LiveSelftest(Runner& runner, const SelftestOptions& options, SelftestRow& row)
      : runner_(runner), cancellation_(options.cancellation), row_(row) {}

  void make_try(std::uint64_t number) {
    const RunPlan& plan = runner_.experiment().plan;
    const auto attempts = static_cast<std::uint64_t>(plan.expected_attempts);
    const Cancellation limited = cancellation_.with_budget(live_try_time);
    for (std::uint64_t attempt = 0; attempt < attempts && !limited.is_requested(); ++attempt) {
      const std::uint64_t seed = *plan.seed + number * attempts + attempt;
      const Trial trial = runner_.run({.seed = seed}, limited);
      if (trial.was_cancelled || trial.result.validity != Validity::invalid) continue;
      const std::lock_guard lock(mutex_);
      ++row_.tried;
      ++row_.found;
      attempts_.insert(std::ranges::upper_bound(attempts_, attempt + 1), attempt + 1);
      row_.median_seeds = attempts_[(attempts_.size() - 1) / 2];
      if (!row_.first_seed) row_.first_seed = seed;
      for (const Finding& finding : trial.result.findings) note_finding(finding.name());
      return;
    }
    const std::lock_guard lock(mutex_);
    if (!cancellation_.is_requested()) ++row_.tried;
  }

  void make_control_run(std::uint64_t number) {
    RunPlan plan = runner_.experiment().plan;
    plan.bugs.clear();
    const std::uint64_t seed = *plan.seed + number;
    const Trial trial = runner_.run({.seed = seed, .plan = std::move(plan)}, cancellation_);
    const std::lock_guard lock(mutex_);
    if (trial.result.validity == Validity::invalid) {
      row_.false_alarms.push_back(fmt::format("seed {}: {}; see {}", seed, trial.result.reason(),
                                              runner_.keep(trial).folder.string()));
    } else if (!trial.was_cancelled) {
      ++(trial.result.validity == Validity::valid ? row_.control_valid : row_.control_unknown);
    }
  }

 private:
  void note_finding(const std::string& name) {
    if (row_.anomaly.empty()) row_.anomaly = name;
    if (name != row_.anomaly && std::ranges::count(row_.also, name) == 0) row_.also.push_back(name);
  }

  Runner& runner_;
  const Cancellation& cancellation_;
  std::mutex mutex_;  // guards the members below
  SelftestRow& row_;
  std::vector<std::uint64_t> attempts_;  // of the tries that found the bug, in ascending order
};

}  // namespace

SelftestRow live_selftest(const PlantedBug& bug, Experiment planted,
                          const std::filesystem::path& folder, const SelftestOptions& options) {
  SelftestRow row;
  row.bug = bug.name;
  row.breaks = bug.breaks;
  row.is_live = true;
  if (options.cancellation.is_requested()) return row;
  const auto start = machine_time();
  const auto runner =
      make_subprocess_runner(std::move(planted), {.runs_folder = folder.string()}, false);
  LiveSelftest test(*runner, options, row);
  const unsigned threads = runner->traits().uses_remote_hosts ? 1 : options.threads;
  parallel_for(live_tries + live_control_runs, threads, [&](std::size_t job) {
    job < live_tries ? test.make_try(job) : test.make_control_run(job - live_tries);
  });
  row.was_tried = !options.cancellation.is_requested();
  row.took = std::chrono::duration_cast<std::chrono::milliseconds>(machine_time() - start);
  return row;
}

}  // namespace faultrig
