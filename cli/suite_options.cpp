// The flags of `faultrig suite` and its relatives. No logic.
#include <CLI/CLI.hpp>
#include <memory>

#include "cli/suite_command.hpp"

namespace faultrig {
namespace {

template <typename Target>
CLI::Option* suite_option(CLI::App* command, const char* name, Target& target, const char* type,
                          const char* help, const char* fallback = "") {
  return command->add_option(name, target, help)->type_name(type)->default_str(fallback);
}

void add_suite_outputs(CLI::App* command, SuiteOutputs& outputs) {
  suite_option(command, "--json", outputs.json, "FILE", "Also write suite.json to this file");
  suite_option(command, "--junit", outputs.junit, "FILE",
               "Write a JUnit report with one test case per cell");
  suite_option(command, "--html", outputs.html, "FILE", "Write the suite's HTML report");
  suite_option(command, "--markdown", outputs.markdown, "FILE",
               "Write a Markdown summary for a pull request comment");
  suite_option(command, "--metrics", outputs.metrics, "FILE", "Write counts as OpenMetrics");
  suite_option(command, "--baseline", outputs.baseline, "FILE",
               "An earlier suite.json to compare with; reports show what is new");
}

void add_suite(CLI::App& app, std::function<ExitCode()>& command) {
  const auto flags = std::make_shared<SuiteFlags>();
  CLI::App* suite = app.add_subcommand("suite", "Run a matrix of tests, for example as a CI gate");
  suite_option(suite, "file", flags->file, "FILE",
               "The suite file, which defines the cells and their expected results", "suite.toml");
  suite_option(suite, "--profile", flags->profile, "NAME", "Use this profile of the suite file");
  suite_option(
      suite, "-k", flags->patterns, "PATTERN",
      "Run only cells whose id contains PATTERN, where * matches any text; may be repeated")
      ->allow_extra_args(false);  // what follows may be the file
  suite->add_flag("--last-failed", flags->last_failed,
                  "Run only the cells that did not pass last time");
  suite_option(suite, "--repeat", flags->repeat, "N", "Run every cell N times", "1")
      ->check(CLI::Range(1, 100'000));
  suite_option(suite, "--budget", flags->budget, "TIME",
               "Total time limit; the remaining cells are reported as skipped");
  suite_option(suite, "--shard", flags->shard, "METHOD:K/N",
               "Run only shard K of N; METHOD is hash, slice or balanced");
  suite_option(suite, "--times", flags->earlier, "FILE",
               "An earlier suite.json whose timings balance the shards");
  suite_option(suite, "--jobs", flags->jobs, "N", "CPU cores to use (default: all)")
      ->check(CLI::Range(1, 1024));
  suite_option(suite, "--seed", flags->seed, "N",
               "Derive the fresh seeds from this number (default: random)");
  suite->add_flag("--keep-seeds", flags->keeps_seeds,
                  "Save failing simulation seeds in seeds.toml; later suites run them first");
  suite->add_flag("--resume", flags->resume, "Continue a suite that was killed or interrupted");
  suite->add_flag("--keep-all", flags->keeps_all, "Also keep the run folders of cells that passed");
  suite_option(suite, "--results", flags->results_folder, "FOLDER",
               "Folder in which results are stored", "suites");
  add_suite_outputs(suite, flags->outputs);
  suite->add_flag("--quiet", flags->quiet, "Print only the verdict line");
  suite->callback([flags, &command] { command = [flags] { return suite_command(*flags); }; });
}

void add_merge(CLI::App& app, std::function<ExitCode()>& command) {
  const auto flags = std::make_shared<MergeFlags>();
  CLI::App* merge = app.add_subcommand("merge", "Combine the results of a suite's shards");
  suite_option(merge, "files", flags->files, "FILE", "Each shard's suite.json or results folder")
      ->required();
  suite_option(merge, "--results", flags->results_folder, "FOLDER",
               "Folder in which results are stored", "suites");
  add_suite_outputs(merge, flags->outputs);
  merge->add_flag("--quiet", flags->quiet, "Print only the verdict line");
  merge->callback([flags, &command] { command = [flags] { return merge_command(*flags); }; });
}

void add_diff(CLI::App& app, std::function<ExitCode()>& command) {
  const auto flags = std::make_shared<DiffFlags>();
  CLI::App* diff = app.add_subcommand("diff", "Compare two suites or two runs");
  suite_option(diff, "before", flags->before, "BEFORE",
               "The earlier suite.json, results folder or run folder")
      ->required();
  suite_option(diff, "after", flags->after, "AFTER", "The later one")->required();
  diff->callback([flags, &command] { command = [flags] { return diff_command(*flags); }; });
}

}  // namespace

void add_suite_commands(CLI::App& app, std::function<ExitCode()>& command) {
  add_suite(app, command);
  add_merge(app, command);
  add_diff(app, command);
}

}  // namespace faultrig
