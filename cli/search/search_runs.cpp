// `faultrig run --seeds`, `--until-anomaly` and `--search`.
#include "cli/search/search_runs.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <utility>

#include "campaign/ending.hpp"
#include "campaign/failure_rate.hpp"
#include "campaign/search/search.hpp"
#include "campaign/seeds.hpp"
#include "checkers/history/shown_text.hpp"
#include "cli/resolve/merge.hpp"
#include "harness/errors.hpp"
#include "harness/plan/plan_fields.hpp"
#include "reports/words.hpp"
#include "runner/interruption.hpp"
#include "runner/output.hpp"

namespace faultrig {
namespace {

constexpr std::uint64_t max_seeds = 100'000'000;
constexpr std::uint64_t max_runs_until_anomaly = 10'000;

std::uint64_t first_seed(const Runner& runner, const RunFlags& flags) {
  return flags.seed ? *runner.experiment().plan.seed : 1;
}

// The progress is one line that is rewritten on a terminal, and else a line every ten seconds.
// Returns the tally and the seconds that the campaign took.
std::pair<Tally, double> run_with_progress(Runner& runner, Strategy& strategy,
                                           const RunFlags& flags,
                                           const Cancellation& cancellation) {
  using std::chrono::steady_clock;
  const bool is_live = on_terminal(stderr);
  const auto start = steady_clock::now();
  const auto elapsed = [&] {
    return std::chrono::duration<double>(steady_clock::now() - start).count();
  };
  double next_line = 0.3;
  const auto show = [&](const Tally& tally) {
    const double now = elapsed();
    if (flags.quiet || now < next_line) return;
    next_line = now + (is_live ? 0.25 : 10);
    const double rate = static_cast<double>(tally.runs()) / now;
    const double left = static_cast<double>(tally.rules.max_runs - tally.runs()) / rate;
    fmt::print(stderr, "{}seeds {}{}  anomalies {}  unknown {}  {:.0f} runs/s  {}{}",
               is_live ? "\r\033[K" : "", tally.runs(),
               flags.budget ? "" : fmt::format(" of {}", tally.rules.max_runs), tally.invalid,
               tally.unknown - tally.unknown_variants, rate,
               flags.budget ? fmt::format("{:.0f} s of {}", now, *flags.budget)
               : flags.until_anomaly && !flags.seeds ? fmt::format("{:.0f} s so far", now)
                                                     : fmt::format("{:.0f} s left", left),
               is_live ? "" : "\n");
  };
  const unsigned threads =
      flags.threads ? static_cast<unsigned>(*flags.threads) : runner.default_threads();
  Tally tally = run_campaign(runner, strategy, {threads, cancellation, show});
  if (is_live && !flags.quiet) fmt::print(stderr, "\r\033[K");
  return {std::move(tally), elapsed()};
}

// How many behaviours were known after each doubling of the runs, and what was never seen.
void print_coverage(const SearchStrategy& search) {
  constexpr std::size_t max_never = 6;
  const std::size_t runs = search.behaviours().size();
  if (runs == 0) return;
  std::vector<std::string> points;
  for (std::size_t at = runs; at > 0 && points.size() < 4; at /= 2) {
    points.push_back(fmt::format("{} after {}", search.behaviours()[at - 1], counted(at, "run")));
  }
  std::ranges::reverse(points);
  fmt::print("  {:<10} {}\n", "behaviour", fmt::join(points, ", "));
  // Good's estimate: what one run alone has shown stands for what none has shown yet.
  const double fresh = static_cast<double>(search.seen_once()) / static_cast<double>(runs);
  if (fresh >= 1) {
    fmt::print("  {:<10} the next run would reach about {:.0f} new ones, so keep searching\n", "",
               fresh);
  } else {
    fmt::print("  {:<10} about {:.0f} of the next 100 runs would reach a new one\n", "",
               fresh * 100);
  }
  const char* title = "never";
  for (const CoverageGap& never : search.sightings().coverage_gaps(max_never)) {
    fmt::print("  {:<10} {}  (try {})\n", std::exchange(title, ""), shown(never.what),
               never.reached_by);
  }
}

}  // namespace

SeedRange seeds_of(const RunFlags& flags, std::uint64_t first, std::uint64_t count) {
  if (!flags.seeds) return {first, first + count - 1};
  if (flags.seed) throw UsageError("--seed and --seeds cannot be combined", "use only one of them");
  return read_seed_range(*flags.seeds, "--seeds", max_seeds);
}

ExitCode run_seeds(Runner& runner, const RunFlags& flags) {
  SeedStrategy strategy(seeds_of(flags, first_seed(runner, flags), max_runs_until_anomaly),
                        flags.until_anomaly);
  const Interruption interruption;
  runner.prepare_for_seeds(interruption.cancellation());
  const auto [tally, seconds] =
      run_with_progress(runner, strategy, flags, interruption.cancellation());
  fmt::print("{} of {} seeds in {:.1f} s: {} valid, {} invalid, {} unknown\n", tally.runs(),
             tally.rules.max_runs, seconds, tally.valid, tally.invalid, tally.unknown);
  fmt::print("  {:<10} {}\n", "rate",
             failure_rate_words(tally.invalid, tally.valid + tally.invalid));
  print_tally(tally);
  const RunPlan& plan = runner.experiment().plan;
  // If many seeds do not show a planted bug, the flags ask for other settings than it needs.
  if (!tally.first_failure && !plan.bugs.empty() && !plan.has_own_manifest()) {
    fmt::print(
        "  {:<10} the planted bug was not triggered; `faultrig selftest --target {} --bug {}` "
        "finds it\n",
        "hint", plan.target, plan.bugs.front().substr(0, plan.bugs.front().find('@')));
  }
  const std::uint64_t seed = tally.first_failure ? tally.first_failure->request.seed : 0;
  return end_campaign(runner, tally, fmt::format("first failure, seed {}", seed));
}

ExitCode run_search(Runner& runner, const RunFlags& flags) {
  constexpr std::size_t longest_difference = 1'000;
  const std::uint64_t default_runs = runner.traits().is_simulated ? 1'000 : 40;
  const std::uint64_t runs = flags.budget          ? max_seeds
                             : flags.until_anomaly ? max_runs_until_anomaly
                                                   : default_runs;
  SearchStrategy strategy(runner, seeds_of(flags, first_seed(runner, flags), runs),
                          flags.until_anomaly);
  const Interruption interruption;
  Cancellation cancellation = interruption.cancellation();
  if (flags.budget)
    cancellation = cancellation.with_budget(parse_duration(*flags.budget, "--budget"));
  auto [tally, seconds] = run_with_progress(runner, strategy, flags, cancellation);
  tally.was_cancelled = tally.was_cancelled && cancellation.is_by_signal();
  fmt::print(
      "{} in {:.1f} s, {} of them varied: {} valid, {} invalid, "
      "{} unknown\n",
      counted(tally.runs(), "run"), seconds, tally.variants, tally.valid, tally.invalid,
      tally.unknown);
  print_tally(tally);
  if (tally.doubt && tally.doubt->cause == CampaignDoubt::Cause::nondeterminism) {
    fmt::print("  {:<10} the program is not deterministic, so it cannot be searched: {}\n",
               "differs", shown(tally.doubt->message, longest_difference));
  } else if (tally.invalid == 0) {
    print_coverage(strategy);
  }
  return end_campaign(runner, tally,
                      fmt::format("first failure, run {}", tally.first_failure_number));
}

void add_search_flags(CLI::App& run, RunFlags& flags) {
  CLI::Option* const search = run.add_flag(
      "--search", flags.search, "Search for bugs over many runs, varying faults, load and options");
  run.add_option("--budget", flags.budget, "Time limit for --search (10m on live backends)")
      ->type_name("TIME")
      ->needs(search);
  run.add_flag("--no-controls", flags.no_controls)->group("");  // for our own child processes
  ExhaustiveFlags& all = flags.exhaustive;
  CLI::Option* const exhaustive =
      run.add_flag("--exhaustive", all.is_asked,
                   "Simulate every message interleaving of a few operations")
          ->excludes("--search", "--seeds", "--until-anomaly");
  const auto add_bound = [&](const char* name, auto& bound, const char* help, const char* usual) {
    run.add_option(name, bound, help)->type_name("N")->default_str(usual)->needs(exhaustive);
  };
  add_bound("--operations", all.operations, "With --exhaustive: total number of operations", "3");
  add_bound("--crashes", all.crashes, "With --exhaustive: max crashes (0 if --faults has no kills)",
            "1");
  add_bound("--timers", all.timers,
            "With --exhaustive: max timers that fire while messages are in flight", "0");
  add_bound("--max-runs,--most-runs", all.max_runs, "With --exhaustive: stop after this many runs",
            "1000000");
}

}  // namespace faultrig
