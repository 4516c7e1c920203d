// The flags of `faultrig suite` and its relatives. No logic.
#include <CLI/CLI.hpp>

#include "cli/flag_definitions.hpp"
#include "cli/suite_command.hpp"

namespace faultrig {
namespace {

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
      "The suite file, which defines the cells and their expected results", "suite.toml");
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

void add_suite_commands(CLI::App& app, SelectedCommand& command) {
  add_suite(app, command);
  add_merge(app, command);
  add_diff(app, command);
}

}  // namespace faultrig
