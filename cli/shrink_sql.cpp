#include "cli/shrink_sql.hpp"

#include <fmt/format.h>

#include <chrono>
#include <cstdio>
#include <set>

#include "campaign/sql_shrink.hpp"
#include "checkers/history/shown_text.hpp"
#include "experiment/run_folder.hpp"
#include "harness/backend_traits.hpp"
#include "harness/plan/plan_fields.hpp"
#include "harness/store.hpp"
#include "reports/story/transaction_story.hpp"
#include "runner/interruption.hpp"
#include "runner/output.hpp"
#include "runner/sql_replay.hpp"
#include "runner/stored_reports.hpp"
#include "runner/transcript_writer.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

// `stem` is their path without the extension. Returns the extensions.
std::string write_sql_scripts(const std::string& stem, const SqlReproduction& found,
                              const SqlSetup& setup) {
  std::error_code ignored;  // writing reports it
  fs::create_directories(fs::path(stem).parent_path(), ignored);
  write_file(stem + ".sql", sql_script(found, setup));
  write_file(stem + ".sh", sql_shell_script(found, setup));
  if (setup.protocol != "postgres") return "sql,sh";
  write_file(stem + ".spec", isolation_tester_spec(found, setup));
  return "sql,sh,spec";
}

struct SqlRunToShrink {
  const ShrinkFlags& flags;
  fs::path folder;  // not `latest`, which may move
  const JudgedRun& run;
  const Transcript& transcript;
  const NotIsolated& evidence;
  std::chrono::milliseconds budget;
  std::string server_args;  // those that the server itself does not list

  ExitCode shrink_each_anomaly(const SqlReplayFunction& play) const {
    using std::chrono::steady_clock;
    const Interruption interruption;
    const auto end = steady_clock::now() + budget;
    std::set<std::string> names;
    std::string first_script;
    bool has_met_locks = false;
    auto left = std::ssize(evidence.anomalies);
    for (const NotIsolated::Anomaly& anomaly : evidence.anomalies) {
      const auto start = steady_clock::now();
      const Cancellation share = interruption.cancellation().with_budget((end - start) / left--);
      SqlShrinkResult result = shrink_sql(
          {run.history.operations(), transcript, anomaly, *isolation_from(evidence.level)}, play,
          share);
      const std::string effort =
          fmt::format("{} orders in {:.1f} s{}", result.plays,
                      std::chrono::duration<double>(steady_clock::now() - start).count(),
                      share.is_requested() ? "; " + share.reason().why : "");
      if (result.found) {
        if (!server_args.empty()) result.found->play.settings.push_back(server_args);
        std::string name = result.found->anomaly.name;
        while (!names.insert(name).second) name += "-2";
        const std::string stem = folder / sql_scripts_folder / name;
        const std::string extensions = write_sql_scripts(stem, *result.found, transcript.sql());
        fmt::print("{}: {} statements show it in {} of {} tries ({})\n  {}.{{{}}}\n",
                   anomaly_title(result.found->anomaly), result.found->play.statements.size(),
                   result.found->failures, result.found->repetitions, effort,
                   visible_line(fs::proximate(stem).string()), extensions);
        if (first_script.empty()) first_script = sql_script(*result.found, transcript.sql());
      } else {
        fmt::print("{}: no order of the statements reproduced it ({}; a lock prevented {})\n",
                   anomaly_title(anomaly), effort, result.blocked);
      }
      has_met_locks = has_met_locks || result.blocked > 0;
      std::fflush(stdout);
      if (share.is_by_signal()) return ExitCode::interrupted;
    }
    if (first_script.empty()) {
      fmt::print("It may need a fault, replication lag, or a race within a single statement.\n");
      if (has_met_locks) {
        fmt::print("It may also need a statement that waits for a lock, which `shrink` skips.\n");
      }
      std::fflush(stdout);
      return ExitCode::unknown;
    }
    add_to_reports(folder, {});
    fmt::print("The report now includes the script: {} show {}\n", shell_word(flags.program),
               visible_line(shell_word(fs::proximate(folder).string())));
    if (!flags.quiet) fmt::print("\n{}", visible(first_script));
    std::fflush(stdout);
    return ExitCode::anomaly;
  }
};

}  // namespace

std::optional<ExitCode> shrink_sql_run(const StoredRun& stored, const ShrinkFlags& flags) {
  if (traits_of(stored.plan.backend).is_deterministic || !has_sql_transcript(stored.folder)) {
    return std::nullopt;
  }
  const auto budget = parse_duration(flags.budget.value_or("5m"), "--budget");
  const fs::path folder = fs::canonical(stored.folder);
  const JudgedRun run = check_run_folder(folder);
  const std::optional<Transcript> transcript = read_transcript(folder);
  for (const Verdict& verdict : run.judgement.verdicts) {
    const auto* evidence = std::get_if<NotIsolated>(&verdict.evidence);
    if (verdict.validity != Validity::invalid || evidence == nullptr || !transcript) continue;
    const std::string args =
        transcript->sql().protocol == "mysql" ? stored.plan.target_options.text("args", "") : "";
    const SqlRunToShrink work{flags, folder, run, *transcript, *evidence, budget, args};
    return with_sql_cluster(
        stored, {.program = flags.program, .quiet = true},
        [&](const SqlReplayFunction& play) { return work.shrink_each_anomaly(play); });
  }
  throw UsageError(fmt::format("`{}` has no anomaly of transactions to turn into a script",
                               stored.folder.string()),
                   "give the folder of an invalid run of the workload append, txn or predicate");
}

}  // namespace faultrig
