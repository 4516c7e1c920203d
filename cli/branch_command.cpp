#include "cli/branch_command.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <map>
#include <mutex>
#include <utility>

#include "campaign/branches.hpp"
#include "campaign/campaign.hpp"
#include "checkers/built_in_checks.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/parallel.hpp"
#include "cli/bundle_command.hpp"
#include "cli/flag_definitions.hpp"
#include "harness/errors.hpp"
#include "harness/plan/plan_fields.hpp"
#include "reports/words.hpp"
#include "runner/interruption.hpp"
#include "runner/output.hpp"
#include "runner/stored_reports.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;

class Branching {
 public:
  Branching(const StoredRun& stored, const BranchFlags& flags)
      : flags_(flags),
        name_(visible_line(stored.folder.string())),
        folder_(stored.folder),
        runner_(make_runner(stored, {.runs_folder = flags.runs_folder, .quiet = true})),
        original_(runner_->restore(stored, true, {})),
        failure_(failure_of(original_.result.findings)) {
    if (!original_.run.record.ready || !original_.run.record.main_ended) {
      throw UsageError(fmt::format("`{}` ended before any client request was served", name_),
                       "choose a run that finished");
    }
    past_ = past_of(*runner_, original_);
    const bool is_simulated = runner_->traits().is_simulated;
    options_.count = flags.branches;
    options_.threads = flags.threads.value_or(runner_->default_threads());
    options_.precision = milliseconds(is_simulated ? 10 : 100);
    options_.cancellation = interruption_.cancellation().with_budget(
        parse_duration(flags.budget.value_or(is_simulated ? "5m" : "30m"), "--budget"));
    options_.progress = [this](int count) { show(count); };
  }

  // The moment that decided the run, and the faults; told here, in its story and on its page.
  ExitCode find_turning_point() {
    if (!failure_) {
      throw UsageError(fmt::format("`{}` did not fail, so there is no failure to locate", name_),
                       "use --at TIME to explore other outcomes from a given moment");
    }
    const TryBranch try_branch = [this](const RunBranch& future) -> std::optional<bool> {
      const Trial trial = run(future);
      if (trial.was_cancelled) return std::nullopt;
      return shows_failure(trial.result.findings, *failure_);
    };
    const TurningPoint point = turning_point(past_, try_branch, options_);
    clear_line();
    if (point.was_stopped) {
      fmt::print("{}: {} after {} branches; raise --budget to give it more time\n", name_,
                 why_stopped(), point.branches_run);
      return options_.cancellation.is_by_signal() ? ExitCode::interrupted : ExitCode::unknown;
    }
    const std::vector<std::string> words = describe_turning_point(point, past_, failure_->name());
    fmt::print("{}: {} futures\n", name_, point.branches_run);
    for (const std::string& sentence : words) fmt::print("{}", wrapped(sentence, "  "));
    if (!point.at_end.all_failed()) return ExitCode::unknown;
    add_to_reports(folder_, words);
    if (!flags_.quiet) fmt::print("  This is also in the run's story.txt and in its report.\n");
    return ExitCode::anomaly;
  }

  ExitCode go_on_from_moment() {
    const RunBranch first = requested_branch();
    std::map<std::string, int> anomalies;
    int failed = 0, unknown = 0, tried = 0;
    // A branch that ends as the run did not, and its seed; the lowest one.
    std::optional<Trial> other;
    std::uint64_t other_seed = UINT64_MAX;
    std::mutex mutex;
    parallel_for(static_cast<std::size_t>(options_.count), options_.threads, [&](std::size_t i) {
      RunBranch future = first;
      future.seed = i + 1;
      Trial trial = run(future);
      const RunResult& result = trial.result;
      if (trial.was_cancelled && result.validity != Validity::invalid) return;
      const std::lock_guard lock(mutex);
      show(++tried);
      const bool has_failed = result.validity == Validity::invalid;
      if (!result.findings.empty()) ++anomalies[result.findings.front().name()];
      failed += has_failed ? 1 : 0;
      unknown += result.validity == Validity::unknown ? 1 : 0;
      // A VM that did not come to its end has no run to keep.
      if (has_failed == failure_.has_value() || !result.seed || future.seed > other_seed) return;
      other = std::move(trial);
      other_seed = future.seed;
    });
    clear_line();
    fmt::print("{}, branching at {}{}: {} branches fail\n", name_, seconds(first.at),
               change_words(), to_string(BranchFailures{failed, tried}));
    for (const auto& [anomaly, count] : anomalies) fmt::print("  {} x {}\n", count, shown(anomaly));
    if (unknown > 0) fmt::print("  {} x unknown\n", unknown);
    if (!why_stopped().empty()) fmt::print("  {}: some branches were not run\n", why_stopped());
    if (options_.cancellation.is_by_signal() && failed == 0) return ExitCode::interrupted;
    if (other) {
      fmt::print("a branch that {}:\n", failure_ ? "does not fail" : "fails");
      std::fflush(stdout);
      runner_->keep(*other);
    }
    if (failed > 0) return ExitCode::anomaly;
    return unknown > 0 || tried < options_.count ? ExitCode::unknown : ExitCode::valid;
  }

 private:
  std::string why_stopped() const { return options_.cancellation.reason().why; }

  Trial run(const RunBranch& future) {
    Trial trial = runner_->run(branch_request(*runner_, original_, future), options_.cancellation);
    if (trial.was_cancelled) ignore_goals(trial.result);
    // A branch whose faults were left out has none that took effect, and is no less clear for that.
    const auto& verdicts = trial.result.verdicts;
    const auto faults = std::ranges::find(verdicts, checks::faults, &Verdict::checker);
    if (trial.result.faults == 0 && faults != verdicts.end() &&
        faults->why.cause == UnknownCause::fault_missed) {
      trial.result.ignore(checks::faults);
    }
    return trial;
  }

  void show(int count) const {
    if (flags_.quiet || !on_terminal(stderr)) return;
    fmt::print(stderr, "\r\033[K{} futures", count);
    std::fflush(stderr);
  }
  void clear_line() const {
    if (!flags_.quiet && on_terminal(stderr)) fmt::print(stderr, "\r\033[K");
  }

  std::string change_words() const {
    if (flags_.without) return fmt::format(", without fault {}", *flags_.without);
    return flags_.with ? fmt::format(", with one more {}", *flags_.with) : "";
  }

  std::size_t place_of_fault(int id) const {
    const auto fault = std::ranges::find(past_.faults, id, &FaultRecord::id);
    if (fault != past_.faults.end()) {
      return static_cast<std::size_t>(fault - past_.faults.begin());
    }
    throw UsageError(fmt::format("--without {}: `{}` has no fault with that number", id, name_),
                     fmt::format("it has {}, numbered from 1 in the order they were injected",
                                 counted(past_.faults.size(), "fault")));
  }

  Time asked_moment() const {
    const Time start =
        flags_.without ? past_.faults[place_of_fault(*flags_.without)].started : past_.ended;
    if (!flags_.at) return start;
    const Time at = parse_duration(*flags_.at, "--at");
    if (at < past_.begun || at > past_.ended) {
      throw UsageError(
          fmt::format("--at {} is outside the period in which clients sent requests", *flags_.at),
          fmt::format("choose a time between {} and {}", seconds(past_.begun),
                      seconds(past_.ended)));
    }
    if (flags_.without && at > start) {
      throw UsageError(fmt::format("--without {}: that fault had already been injected at {}",
                                   *flags_.without, *flags_.at),
                       fmt::format("it started at {}", seconds(start)));
    }
    return at;
  }

  RunBranch requested_branch() const {
    RunBranch future{asked_moment(), 1, past_.steps};
    if (flags_.without) {
      future.faults.erase(future.faults.begin() +
                          static_cast<std::ptrdiff_t>(place_of_fault(*flags_.without)));
    }
    if (flags_.with) {
      // Steps count from when faults could begin.
      const Time zero =
          past_.faults.empty()
              ? past_.begun
              : past_.faults.front().started -
                    milliseconds(past_.steps.front().integer("at_ms", 0, 0, day_in_ms));
      Options more("", "nemesis.script");
      more.set("fault", *flags_.with);
      more.set("at_ms", std::max<std::int64_t>(
                            0, std::chrono::ceil<milliseconds>(future.at - zero).count()));
      future.faults.push_back(std::move(more));
    }
    return future;
  }

  const BranchFlags& flags_;
  std::string name_;
  std::filesystem::path folder_;
  std::unique_ptr<Runner> runner_;
  Trial original_;
  std::optional<Finding> failure_;
  PastRun past_;
  Interruption interruption_;
  BranchOptions options_;
};

}  // namespace

ExitCode branch_command(const BranchFlags& flags) {
  const StoredRun stored = read_stored_run(flags.run);
  Branching branching(stored, flags);
  const bool asks = flags.at || flags.without || flags.with;
  return asks ? branching.go_on_from_moment() : branching.find_turning_point();
}

void add_branch_command(CLI::App& app, SelectedCommand& command) {
  CLI::App* branch =
      app.add_subcommand("branch", "Find the moment at which a failure became inevitable");
  BranchFlags& flags = flags_for(branch, command, branch_command);
  add(branch, "run", flags.run, "RUN", "Folder of a simulated run or a run in a VM")->required();
  add(branch, "--at", flags.at, "TIME", "Branch at this time, as shown in the run's report");
  add(branch, "--without", flags.without, "N",
      "Skip fault number N; --at defaults to the start of that fault")
      ->check(CLI::Range(1, 1'000'000));
  add(branch, "--with", flags.with, "KIND", "Inject this additional fault at the branch point");
  add(branch, "--branches,--futures", flags.branches, "N",
      "Number of branches to run from each point", "10")
      ->check(CLI::Range(1, 10'000));
  add(branch, "--threads", flags.threads, "N",
      "Branches to run in parallel (default: one per core)")
      ->check(CLI::Range(1, 256));
  add(branch, "--budget", flags.budget, "TIME", "Total time limit; 30m with --backend vm", "5m");
  add_runs_folder(branch, flags.runs_folder);
  branch->add_flag("--quiet", flags.quiet, "Print only the result");
}

void add_bundle_command(CLI::App& app, SelectedCommand& command) {
  CLI::App* bundle =
      app.add_subcommand("bundle", "Pack a deterministic run to replay it on another computer");
  BundleFlags& flags = flags_for(bundle, command, bundle_command);
  add(bundle, "what", flags.what, "RUN", "Run folder to pack, or bundle file to unpack")
      ->required();
  add(bundle, "file", flags.file, "FILE",
      "Output file (default: the run folder's name plus .faultrig)");
  add_runs_folder(bundle, flags.runs_folder);
}

}  // namespace faultrig
