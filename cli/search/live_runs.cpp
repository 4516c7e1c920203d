// `faultrig run --search` on a live backend.
#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <memory>

#include "campaign/ending.hpp"
#include "campaign/search/live_search.hpp"
#include "campaign/seeds.hpp"
#include "checkers/history/shown_text.hpp"
#include "cli/resolve/merge.hpp"
#include "cli/search/search_runs.hpp"
#include "harness/plan/plan_fields.hpp"
#include "harness/store.hpp"
#include "reports/words.hpp"
#include "runner/interruption.hpp"
#include "runner/output.hpp"
#include "runner/subprocess_runner.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;
using std::chrono::milliseconds;

// New findings are printed at once. The counts are one line that is rewritten on a terminal, and
// else a line every half minute.
LiveSearch::Progress live_search_progress(milliseconds budget) {
  using std::chrono::seconds;
  using std::chrono::steady_clock;
  return [budget, start = steady_clock::now(), next_line = seconds(0)](
             const LiveSearchReport& report, const std::vector<std::string>& fresh) mutable {
    const auto now = std::chrono::duration_cast<seconds>(steady_clock::now() - start);
    const bool is_live = on_terminal(stderr);
    if (is_live) fmt::print(stderr, "\r\033[K");
    for (const std::string& name : fresh) {
      fmt::print(stderr, "{:>4} s  found {}\n", now.count(), shown(name));
    }
    if (!is_live && now < next_line) return;
    next_line = now + seconds(30);
    fmt::print(stderr, "{:>4} s of {} s  {}{}", now.count(), budget.count() / 1'000,
               search_counts(report), is_live ? "" : "\n");
  };
}

// Returns `signals` with a side effect: when it is polled well after the budget has ended, it says
// so once, since the search may then be silent for minutes.
Cancellation announcing_overtime(const Cancellation& signals, milliseconds budget) {
  constexpr std::chrono::seconds grace{10};
  return Cancellation([signals, overtime = Cancellation().with_budget(budget + grace),
                       is_announced = std::make_shared<std::atomic<bool>>(false)] {
    if (overtime.is_requested() && !is_announced->exchange(true)) {
      std::fputs(on_terminal(stderr) ? "\r\033[K" : "", stderr);
      std::fputs("the budget has ended; waiting for the last verdicts, or for Ctrl-C\n", stderr);
    }
    return signals.reason();
  });
}

void write_named_page(const LiveSearchReport& report, const std::string& file) {
  const fs::path from = fs::absolute(file).lexically_normal().parent_path();
  const fs::path way = fs::absolute(report.folder).lexically_normal().lexically_relative(from);
  write_file(file, search_page(report, "./" + way.string() + "/"));
}

void write_search_files(const LiveSearchReport& report, const RunFlags& flags) {
  const fs::path folder = report.folder;
  write_file(folder / "findings.json", search_json(report));
  write_file(folder / "index.html", search_page(report, ""));
  if (report.findings.empty()) return;
  const fs::path runs = flags.runs_folder, first = folder / report.findings.front().folder;
  std::error_code ignored;  // the report names the run in any case
  fs::remove(runs / "latest", ignored);
  fs::create_symlink(first.lexically_relative(runs), runs / "latest", ignored);
}

// The end of a campaign writes the JUnit file, with a test case for each of the tally's checks.
void list_findings_as_checks(const LiveSearchReport& report, Tally& tally) {
  tally.first_failure.reset();
  for (const SearchFinding& finding : report.findings) {
    Verdict& verdict = tally.checks.emplace_back();
    verdict.checker = finding.name;
    verdict.validity = Validity::invalid;
    verdict.reasons = finding.reasons;
    verdict.reasons.push_back(fmt::format("see {}/{}", report.folder, finding.folder));
  }
}

}  // namespace

ExitCode run_hunt(Experiment experiment, const RunFlags& flags) {
  constexpr int min_runs_in_a_row = 6;
  constexpr milliseconds min_duration{2'000};
  constexpr std::uint64_t max_runs = 1'000'000;
  const milliseconds budget = parse_duration(flags.budget.value_or("10m"), "--budget");
  const SeedRange seeds = seeds_of(flags, *experiment.plan.seed, max_runs);
  PlanVariation variation(merged_plan(flags), source_of(flags), experiment,
                          std::max(min_duration, budget / min_runs_in_a_row));
  const RunFolder folder =
      RunFolder::create(fs::path(flags.runs_folder) / "searches", experiment.plan.name);
  const auto runner = make_subprocess_runner(
      std::move(experiment),
      {.program = flags.program, .runs_folder = folder.path().string(), .junit = flags.junit},
      !flags.threads);
  const unsigned threads = flags.threads && !runner->traits().uses_remote_hosts
                               ? static_cast<unsigned>(*flags.threads)
                               : runner->default_threads();
  const LiveSearch::Progress show = live_search_progress(budget);
  const Interruption interruption;
  const Cancellation signals = interruption.cancellation();
  const Cancellation whole =
      (flags.quiet ? signals : announcing_overtime(signals, budget)).with_budget(budget);
  LiveSearch live_search(
      *runner, variation, seeds, flags.until_anomaly,
      [&](const LiveSearchReport& report, const std::vector<std::string>& fresh) {
        write_search_files(report, flags);  // first, in case we are killed
        if (!flags.quiet) show(report, fresh);
      },
      whole);

  // The last fifth of the budget is for findings that still have no small plan.
  live_search.prefer_shrinking_after(interruption.cancellation().with_budget(budget * 4 / 5));
  Tally tally;
  ExitCode code = report_errors([&] { tally = live_search.explore({threads, whole}); });
  if (!flags.quiet && on_terminal(stderr)) fmt::print(stderr, "\r\033[K");
  if (const std::optional<Trial>& failed = live_search.failed_smoke_test()) {
    fmt::print("The search stopped because its first run, without faults, {}:\n\n{}",
               failed->result.operations.empty() ? "did not start" : "had a setup error",
               output_of(runner->keep(*failed)));
    const std::string reason = failed->result.reason();
    tally.doubt.reset();
    if (!reason.empty()) tally.doubt = CampaignDoubt{CampaignDoubt::Cause::error, reason};
    tally.first_failure.reset();
    code = worse(code, failed->result.exit_code);
    if (!live_search.has_findings()) return worse(code, end_campaign(*runner, tally, ""));
  }
  if (code != ExitCode::valid && !tally.doubt) {
    tally.doubt = CampaignDoubt{CampaignDoubt::Cause::error, "an error ended the search"};
  }
  if (code == ExitCode::valid && !tally.error && live_search.needs_shrinking() &&
      !whole.is_requested()) {
    if (!flags.quiet)
      fmt::print(stderr, "shrinking the findings; press Ctrl-C to print them now\n");
    code = report_errors([&] {
      live_search.shrink_findings({threads, whole.with_budget(budget / 5)});
    });
  }

  LiveSearchReport report = live_search.finish();
  tally.was_cancelled = whole.is_by_signal();
  list_findings_as_checks(report, tally);
  report.validity = final_validity(*runner, tally);
  code = worse(code, report_errors([&] {
                 write_search_files(report, flags);
                 if (flags.html) write_named_page(report, *flags.html);
               }));
  fmt::print("{}  {}", verdict_word(report.validity), search_counts(report));
  if (report.findings.empty() && tally.doubt) fmt::print("; {}", tally.doubt->message);
  fmt::print("{}", flags.quiet ? fmt::format("  ({})\n", visible_line(report.folder))
                               : "\n" + search_text(report));
  const RunPlan& plan = runner->experiment().plan;
  if (report.findings.empty() && !plan.bugs.empty() && !flags.quiet) {
    fmt::print("The planted bug did not show up. Without --search, --bug brings a plan for it.\n");
  }
  return worse(code, end_campaign(*runner, tally, ""));
}

}  // namespace faultrig
