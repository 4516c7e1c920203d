// `faultrig shrink RUN`: the fewest faults and operations that still fail, as a run of its own.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <chrono>
#include <cstdio>

#include "campaign/shrink.hpp"
#include "checkers/history/jsonl.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/history/timeline.hpp"
#include "cli/commands.hpp"
#include "cli/shrink_sql.hpp"
#include "harness/errors.hpp"
#include "harness/plan/plan_fields.hpp"
#include "harness/store.hpp"
#include "reports/story/story.hpp"
#include "runner/interruption.hpp"
#include "runner/output.hpp"

namespace faultrig {
namespace {

// The history of the core alone, which is enough to fail: for `faultrig check`.
void store_core(const Trial& kept) {
  const NotLinearizable* proof = nullptr;
  for (const Verdict& verdict : kept.run.judgement.verdicts) {
    if (const auto* found = std::get_if<NotLinearizable>(&verdict.evidence)) proof = found;
  }
  if (proof == nullptr) return;
  write_file(kept.folder / "core.txt", drawn_core(*proof));
  std::string lines;
  for (const Event& event : events_of(proof->core)) lines += to_json_line(event) + "\n";
  write_file(kept.folder / "core.jsonl", lines);
  fmt::print("  {}counterexample of {} operations: {}/core.jsonl, drawn in core.txt\n",
             proof->core_is_minimal ? "minimal " : "", proof->core.size(),
             visible_line(kept.folder.string()));
}

ExitCode refuse_to_shrink(const StoredRun& stored) {
  if (is_of_another_release(stored) && stored.validity == "invalid") {
    fmt::print("{}", only_its_release_can("shrink", stored));
    return ExitCode::unknown;
  }
  throw UsageError(
      fmt::format("`{}` did not fail, so there is nothing to shrink", stored.folder.string()),
      "give the folder of an invalid run");
}

// Simulations find smaller runs so often that only a terminal shows them, in one line.
Shrunk shrink_with_progress(Runner& runner, const Trial& original, const Finding& failure,
                            const ShrinkFlags& flags, const Cancellation& cancellation) {
  const bool is_simulated = runner.traits().is_simulated;
  const bool is_live = on_terminal(stderr) && !flags.quiet;
  const auto show = [&](const Shrunk& so_far) {
    if (flags.quiet || (is_simulated && !is_live)) return;
    const JudgedRun& run = so_far.best->run;
    fmt::print(stderr, "{}{} faults, {} operations, {} runs{}", is_live ? "\r\033[K" : "",
               run.record.faults.size(), run.history.operations().size(), so_far.runs,
               is_live ? "" : "\n");
  };
  const unsigned threads =
      is_simulated ? static_cast<unsigned>(flags.threads) : runner.default_threads();
  Shrunk shrunk = shrink(runner, original, failure, {threads, cancellation}, show);
  if (is_live) fmt::print(stderr, "\r\033[K");
  return shrunk;
}

}  // namespace

ExitCode shrink_command(const ShrinkFlags& flags) {
  const StoredRun stored = read_stored_run(flags.run);
  if (const std::optional<ExitCode> code = shrink_sql_run(stored, flags)) return *code;
  const std::string name = visible_line(stored.folder.string());
  const auto runner = make_runner(
      stored, {.program = flags.program, .runs_folder = flags.runs_folder, .quiet = true});
  const bool is_simulated = runner->traits().is_simulated;
  const auto start = std::chrono::steady_clock::now();
  const Interruption interruption;
  const Cancellation cancellation = interruption.cancellation().with_budget(
      parse_duration(flags.budget.value_or(is_simulated ? "60s" : "30m"), "--budget"));
  const auto unfinished = [&] {
    return cancellation.is_by_signal() ? ExitCode::interrupted : ExitCode::unknown;
  };

  const Trial original = runner->restore(stored, false, cancellation);
  if (original.was_cancelled) {
    fmt::print("{}: {} before the failure was reproduced, so shrinking did not start\n", name,
               cancellation.reason().why);
    return unfinished();
  }
  const std::optional<Finding> failure = failure_of(original.result.findings);
  if (!failure) return refuse_to_shrink(stored);
  const Shrunk shrunk = shrink_with_progress(*runner, original, *failure, flags, cancellation);
  std::string why = shrunk.was_cancelled ? cancellation.reason().why : "the seeds ran out";
  if (shrunk.error) {
    report_errors([&] { std::rethrow_exception(shrunk.error); });
    why = "stopped by an error";
  }
  if (!shrunk.best) {
    fmt::print("{}: {} before anything could be removed from {} ({} runs)\n", name, why,
               failure->name(), shrunk.runs);
    return is_simulated ? ExitCode::anomaly : unfinished();  // a simulation has just failed again
  }

  const Trial kept = runner->keep(*shrunk.best);
  const std::string operations =
      fmt::format(", {} -> {} operations", original.run.history.operations().size(),
                  kept.run.history.operations().size());
  fmt::print("{} shrunk in {:.1f} s and {} runs: {} -> {} faults{}{}\n", failure->name(),
             std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count(),
             shrunk.runs, original.run.record.faults.size(), kept.run.record.faults.size(),
             is_simulated ? operations : "",
             shrunk.was_cancelled || shrunk.error
                 ? fmt::format(" ({}: smaller ones may exist)", why)
                 : "");
  for (const FaultRecord& fault : shrunk.replaced) {
    fmt::print("  a partition that isolates {} has the same effect as {}\n",
               visible_line(fmt::format("{}", fmt::join(fault.targets, " "))), fault.kind);
  }
  store_core(kept);
  const std::string folder = visible_line(kept.folder.string());
  fmt::print("  repeat: {} {}\n", flags.program,
             is_simulated ? "run --plan " + folder + "/plan.toml" : "replay " + folder);
  const std::filesystem::path story = kept.folder / "story.txt";
  if (!flags.quiet && std::filesystem::exists(story)) fmt::print("\n{}", read_file(story));
  std::fflush(stdout);
  return kept.result.exit_code;
}

}  // namespace faultrig
