// `faultrig suite`: from a file to cells, from their results to reports and one exit code.
#include "cli/suite_command.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <ctime>
#include <filesystem>
#include <random>
#include <set>

#include "campaign/suite/folder.hpp"
#include "campaign/suite/regression.hpp"
#include "campaign/suite/results.hpp"
#include "campaign/suite/run.hpp"
#include "campaign/suite/selection.hpp"
#include "campaign/suite/suite.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/parallel.hpp"
#include "cli/commands.hpp"
#include "cli/flag_definitions.hpp"
#include "cli/suite_plan.hpp"
#include "cli/suite_reports.hpp"
#include "experiment/run_folder.hpp"
#include "harness/errors.hpp"
#include "harness/plan/plan.hpp"
#include "harness/plan/plan_fields.hpp"
#include "harness/store.hpp"
#include "live/host/folder_lock.hpp"
#include "reports/suite/json.hpp"
#include "reports/words.hpp"
#include "runner/bundled.hpp"
#include "runner/child_processes.hpp"
#include "runner/interruption.hpp"
#include "runner/output.hpp"
#include "runner/version.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

std::string utc_time(const char* format) {
  const std::time_t now = std::time(nullptr);
  std::tm parts{};
  ::gmtime_r(&now, &parts);
  char text[32];
  std::strftime(text, sizeof text, format, &parts);
  return text;
}

// A name such as `core` means a bundled suite, unless there is a file of that name.
SuiteFlags with_bundled_file(SuiteFlags flags) {
  std::error_code missing;
  if (!is_run_name(flags.file) || fs::is_regular_file(flags.file, missing)) return flags;
  const fs::path bundled = targets_folder() / (flags.file + ".suite.toml");
  if (fs::exists(bundled, missing)) flags.file = bundled.string();
  return flags;
}

std::string text_of_suite(const SuiteFlags& flags) {
  try {
    return read_file(flags.file);
  } catch (const EnvironmentError& error) {
    throw UsageError(error.what(), "give a suite file, or create one with `faultrig init`");
  }
}

// Beside the suite's file.
fs::path seeds_file(const SuiteFlags& flags) {
  return fs::path(flags.file).parent_path() / "seeds.toml";
}

std::string kept_seeds(const SuiteFlags& flags) {
  const fs::path file = seeds_file(flags);
  return fs::exists(file) ? read_file(file) : "";
}

void keep_seeds(const SuiteFlags& flags, const SuiteResults& results) {
  const std::string file = seeds_file(flags).string();
  const std::string before = kept_seeds(flags);
  const std::string more = new_regression_seeds(before, file, results);
  if (more.empty()) return;
  const char* head = "# Seeds that failed once; `faultrig suite` runs them first.\n";
  write_file(file, (before.empty() ? head : before) + more);
}

// Its folders are called after the suite and the profile.
std::string folder_name(const Suite& suite) {
  return suite.profile.empty() ? suite.name : suite.name + "-" + suite.profile;
}

// The last result of each cell. A part of the suite, as -k and --last-failed choose it, says
// nothing of the others.
SuiteResults earlier_results(const SuiteFlags& flags, const Suite& suite) {
  constexpr std::size_t most = 20;  // suites that are looked at
  SuiteResults earlier;
  std::vector<fs::path> folders = finished_folders(flags.results_folder, folder_name(suite));
  folders.resize(std::min(folders.size(), most));
  for (const fs::path& folder : folders) {
    // What a suite had to do when it began does not change because some of it is done.
    if (flags.resume && is_resumable_suite(folder)) continue;
    SuiteResults older = results_in_file(folder);
    const bool is_whole = older.selection.empty() && older.shards.empty() &&
                          count_of(older, CellStatus::not_run) == 0;
    add_older_results(earlier, std::move(older));
    if (is_whole) break;
  }
  return earlier;
}

// What is asked of the suite beside its file: results of two selections do not go together.
std::string selection_words(const SuiteFlags& flags) {
  std::vector<std::string> words;
  for (const std::string& pattern : flags.patterns) words.push_back("-k " + pattern);
  if (flags.last_failed) words.emplace_back("--last-failed");
  if (flags.repeat > 1) words.push_back(fmt::format("--repeat {}", flags.repeat));
  return fmt::format("{}", fmt::join(words, " "));
}

std::vector<Cell> selected_cells(const SuiteFlags& flags, const Suite& suite,
                                 const SuiteResults& earlier) {
  std::vector<Cell> cells = with_ids_like(suite.cells, flags.patterns);
  if (flags.last_failed) cells = not_passed_in(std::move(cells), earlier);
  return repeated(cells, flags.repeat);
}

std::vector<Cell> cells_of_shard(const SuiteFlags& flags, std::vector<Cell> cells) {
  if (flags.shard.empty()) return cells;
  const Shard shard = parse_shard(flags.shard);
  SuiteResults times;
  if (shard.way == Shard::Way::balanced) {
    if (flags.earlier.empty()) {
      throw UsageError("balanced shards need the timings of an earlier suite",
                       "add --times suite.json, the same file for all shards");
    }
    times = results_in_file(flags.earlier);
  }
  return cells_of(shard, std::move(cells), times);
}

std::string why_nothing(const SuiteFlags& flags, const Suite& suite) {
  if (suite.cells.empty() && suite.skipped.empty()) {
    return fmt::format("the matrix in {} has an empty axis", flags.file);
  }
  if (suite.cells.empty()) {
    return fmt::format("the exceptions in {} skip all {} cells", flags.file, suite.skipped.size());
  }
  const std::string which =
      fmt::format("none of the {} cells of {}", suite.cells.size(), flags.file);
  if (flags.last_failed) return which + " failed the last time";
  return fmt::format("{} has an id like {}", which, fmt::join(flags.patterns, " or "));
}

SuiteFolder folder_for(const SuiteFlags& flags, const Suite& suite) {
  const std::string shard = flags.shard.empty() ? "" : to_string(parse_shard(flags.shard));
  std::random_device entropy;
  const JournalHead head{digest_of(suite),
                         version_text,
                         shard,
                         selection_words(flags),
                         utc_time("%FT%TZ"),
                         flags.seed.value_or(entropy() % 1'000'000),
                         build_id()};
  const std::string name = folder_name(suite);
  if (flags.resume) {
    if (auto folder = SuiteFolder::resume(flags.results_folder, name, head, live::lock_folder)) {
      fmt::print(stderr, "resuming in {}; already finished: {}\n", folder->path().string(),
                 counted(folder->finished().size(), "cell"));
      return std::move(*folder);
    }
  }
  return SuiteFolder::create(flags.results_folder, name, head, live::lock_folder);
}

SuiteRunOptions run_options(const SuiteFlags& flags, const Suite& suite) {
  SuiteRunOptions options;
  options.cores = flags.jobs.value_or(usable_cores());
  auto budget = suite.budget;
  if (flags.budget) budget = parse_duration(*flags.budget, "--budget");
  if (budget) options.deadline = machine_time() + *budget;
  options.keeps_all = flags.keeps_all;
  options.today = utc_time("%F");
  return options;
}

void add_suite_outputs(CLI::App* command, SuiteOutputs& outputs) {
  add(command, "--json", outputs.json, "FILE", "Also write suite.json to this file");
  add(command, "--junit", outputs.junit, "FILE",
      "Write a JUnit report with one test case per cell");
  add(command, "--html", outputs.html, "FILE", "Write the suite's HTML report");
  add(command, "--markdown", outputs.markdown, "FILE",
      "Write a Markdown summary for a pull request comment");
  add(command, "--metrics", outputs.metrics, "FILE", "Write counts as OpenMetrics");
  add(command, "--baseline", outputs.baseline, "FILE",
      "An earlier suite.json to compare with; reports show what is new");
}

void add_suite(CLI::App& app, SelectedCommand& command) {
  CLI::App* suite = app.add_subcommand("suite", "Run a matrix of tests, for example as a CI gate");
  SuiteFlags& flags = flags_for(suite, command, suite_command);
  add(suite, "file", flags.file, "FILE",
      "The suite file with the cells and their expected results, or the bundled `core`",
      "suite.toml");
  add(suite, "--profile", flags.profile, "NAME", "Use this profile of the suite file");
  add(suite, "-k", flags.patterns, "PATTERN",
      "Run only cells whose id contains PATTERN, where * matches any text; may be repeated")
      ->allow_extra_args(false);  // what follows may be the file
  suite->add_flag("--last-failed", flags.last_failed,
                  "Run only the cells that did not pass last time");
  add(suite, "--repeat", flags.repeat, "N", "Run every cell N times", "1")
      ->check(CLI::Range(1, 100'000));
  add(suite, "--budget", flags.budget, "TIME",
      "Total time limit; the remaining cells are reported as skipped");
  add(suite, "--shard", flags.shard, "METHOD:K/N",
      "Run only shard K of N; METHOD is hash, slice or balanced");
  add(suite, "--times", flags.earlier, "FILE",
      "An earlier suite.json whose timings balance the shards");
  add(suite, "--jobs", flags.jobs, "N", "CPU cores to use (default: all)")
      ->check(CLI::Range(1, 1024));
  add(suite, "--seed", flags.seed, "N",
      "Derive the fresh seeds from this number (default: random)");
  suite->add_flag("--keep-seeds", flags.keeps_seeds,
                  "Save failing simulation seeds in seeds.toml; later suites run them first");
  suite->add_flag("--resume", flags.resume, "Continue a suite that was killed or interrupted");
  suite->add_flag("--keep-all", flags.keeps_all, "Also keep the run folders of cells that passed");
  add(suite, "--results", flags.results_folder, "FOLDER", "Folder in which results are stored",
      "suites");
  add_suite_outputs(suite, flags.outputs);
  suite->add_flag("--quiet", flags.quiet, "Print only the verdict line");
}

void add_merge(CLI::App& app, SelectedCommand& command) {
  CLI::App* merge = app.add_subcommand("merge", "Combine the results of a suite's shards");
  MergeFlags& flags = flags_for(merge, command, merge_command);
  add(merge, "files", flags.files, "FILE", "Each shard's suite.json or results folder")->required();
  add(merge, "--results", flags.results_folder, "FOLDER", "Folder in which results are stored",
      "suites");
  add_suite_outputs(merge, flags.outputs);
  merge->add_flag("--quiet", flags.quiet, "Print only the verdict line");
}

void add_diff(CLI::App& app, SelectedCommand& command) {
  CLI::App* diff = app.add_subcommand("diff", "Compare two suites or two runs");
  DiffFlags& flags = flags_for(diff, command, diff_command);
  add(diff, "before", flags.before, "BEFORE",
      "The earlier suite.json, results folder or run folder")
      ->required();
  add(diff, "after", flags.after, "AFTER", "The later one")->required();
}

}  // namespace

ExitCode suite_command(const SuiteFlags& given) {
  const SuiteFlags flags = with_bundled_file(given);
  const auto start = std::chrono::steady_clock::now();
  Suite suite = read_suite(text_of_suite(flags), flags.file, flags.profile);
  add_regression_seeds(kept_seeds(flags), seeds_file(flags).string(), suite);
  const SuiteResults earlier = earlier_results(flags, suite);
  const auto baseline = read_baseline(flags.outputs);
  const std::vector<Cell> selected = selected_cells(flags, suite, earlier);
  if (!flags.quiet) {
    for (const std::string& doubt : suite.warnings) fmt::print(stderr, "{}\n", doubt);
  }
  if (selected.empty()) {
    fmt::print("nothing selected: {}\n", why_nothing(flags, suite));
    return ExitCode::nothing_selected;
  }
  // May be empty: then there is nothing to do here, and `merge` is told so.
  const std::vector<Cell> cells = cells_of_shard(flags, selected);
  std::set<std::string> failed;
  for (const CellResult* cell : failing_cells(earlier)) failed.insert(cell->id);
  // What cannot run is refused before anything is written.
  SuiteRunOptions options = run_options(flags, suite);
  std::vector<PlannedCell> planned = plan_cells(suite, most_valuable_first(cells, failed));
  SuiteFolder folder = folder_for(flags, suite);
  for (PlannedCell& cell : planned) assign_cell_seed(cell, folder.head().seed);
  if (!flags.quiet) {
    fmt::print(stderr, "{}: {} on {}; results in {}\n", folder_name(suite),
               counted(cells.size(), "cell"), counted(options.cores, "core"),
               folder.path().string());
  }
  std::string interruption;
  {
    const Interruption signals;
    SuiteDisplay display(cells.size() - std::min(cells.size(), folder.finished().size()),
                         flags.quiet);
    options.cancellation = signals.cancellation();
    options.on_result = std::bind_front(&SuiteDisplay::ended, &display);
    options.progress = std::bind_front(&SuiteDisplay::tick, &display);
    SuiteRun(folder, planned, options).run();
    folder.remove_worker_files();
    display.finish();
    interruption = options.cancellation.reason().why;
  }
  SuiteResults results = results_of(suite, folder, cells, interruption);
  results.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count();
  for (const std::string& warning :
       changed_image_warnings(kept_seeds(flags), seeds_file(flags).string(), results)) {
    fmt::print(stderr, "{}\n", warning);
  }
  ExitCode written = write_suite_reports(results, folder.path(), flags.outputs, baseline);
  if (flags.keeps_seeds && interruption.empty()) {
    written = worse(written, report_errors([&] { keep_seeds(flags, results); }));
  }
  const bool is_whole = interruption.empty() && written == ExitCode::valid;
  if (is_whole) folder.close();
  print_suite(results, folder.path(), flags.quiet);
  if (!is_whole) fmt::print(stderr, "to continue, run the same command with --resume\n");
  return worse(static_cast<ExitCode>(results.exit_code), written);
}

void add_suite_commands(CLI::App& app, SelectedCommand& command) {
  add_suite(app, command);
  add_merge(app, command);
  add_diff(app, command);
}

}  // namespace faultrig
