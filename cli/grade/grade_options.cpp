// The flags of `faultrig grade` and `faultrig lab`. No logic.
#include <CLI/CLI.hpp>

#include "cli/flag_definitions.hpp"
#include "cli/grade/grade_command.hpp"
#include "runner/child_processes.hpp"

namespace faultrig {
namespace {

constexpr const char* live_help =
    "Run multithreaded submissions on this host, without a VM or a sandbox; use it only for code "
    "that you trust";

constexpr const char* secret_help = "Derive the hidden seeds from the secret in this file";

constexpr const char* lab_help = "A bundled lab, or a folder that contains lab.toml";

ExitCode grade_or_work(const GradeFlags& flags) {
  return flags.worker.empty() ? grade_command(flags) : grade_one(flags);
}

void add_grade(CLI::App& app, SelectedCommand& command) {
  CLI::App* grade = app.add_subcommand("grade", "Grade students' submissions for a lab");
  GradeFlags& flags = flags_for(grade, command, grade_or_work);
  add(grade, "lab", flags.lab, "LAB", lab_help)->required();
  add(grade, "work", flags.work, "FOLDER", "The submissions, one folder each")->required();
  add(grade, "--item", flags.items, "ID", "Grade only this item; may be repeated")
      ->allow_extra_args(false);
  add(grade, "--seed", flags.seed, "N", "Run only this seed, and store the run with its report");
  add(grade, "--seeds", flags.seeds, "FIRST..LAST", "Use these seeds instead of the lab's");
  add(grade, "--secret", flags.secret, "FILE", secret_help);
  add(grade, "--time", flags.time, "TIME", "Time limit per submission (default: the lab's)");
  add(grade, "--jobs", flags.jobs, "N",
      "Submissions to grade in parallel, or parallel runs if there is only one submission", "1")
      ->check(CLI::Range(1, 256));
  add(grade, "--results", flags.results_folder, "FOLDER", "Folder in which results are stored",
      "grades");
  add(grade, "--control-group", flags.control_group, "FOLDER",
      "Create a cgroup for each submission under this one, to limit its total memory");
  add(grade, "--gradescope", flags.gradescope, "FILE",
      "Also write Gradescope's results.json to this file (one submission only)");
  add(grade, "--junit", flags.junit, "FILE",
      "Write a JUnit report with one test suite per submission");
  add(grade, "--csv", flags.csv, "FILE", "Write the points as CSV");
  add(grade, "--html", flags.html, "FILE", "Write an HTML report for the whole class");
  grade->add_flag("--rerun,--anew", flags.anew,
                  "Grade submissions again even if they have not changed");
  grade->add_flag("--live", flags.live, live_help);
  grade->add_flag("--quiet", flags.quiet, "Print only one line per submission");
  grade->add_option("--worker", flags.worker)->group("");  // of our own processes
  grade->add_flag("--worker-counts-cpu-time", flags.worker_counts_cpu_time)->group("");
}

void add_lab(CLI::App& app, SelectedCommand& command) {
  CLI::App* lab = app.add_subcommand("lab", "Validate a lab, or package it for Gradescope");
  lab->require_subcommand(1);
  CLI::App* check =
      lab->add_subcommand("check", "Grade the lab's own correct and incorrect solutions");
  LabFlags& flags = flags_for(check, command, lab_check_command);
  add(check, "lab", flags.lab, "LAB", lab_help)->required();
  add(check, "--seeds", flags.seeds, "FIRST..LAST",
      "Use these seeds instead of the lab's; incorrect solutions never get more seeds "
      "than students do");
  add(check, "--time", flags.time, "TIME", "Time limit per solution", "24h");
  flags.jobs = usable_cores();
  add(check, "--jobs", flags.jobs, "N", "Runs or incorrect solutions to grade in parallel",
      "one per core")
      ->check(CLI::Range(1, 256));
  add(check, "--results", flags.results_folder, "FOLDER", "Folder in which results are stored",
      "grades");
  add(check, "--solution", flags.solutions, "NAME", "Grade only this solution; may be repeated")
      ->allow_extra_args(false);
  check->add_flag("--live", flags.live, live_help);
  check->add_flag(
      "--all-items", flags.all_items,
      "Grade incorrect solutions on every item, instead of stopping at the first expected failure");
  CLI::App* package =
      lab->add_subcommand("package", "Write the autograder zip file for Gradescope");
  LabFlags& packaging = flags_for(package, command, lab_package_command);
  add(package, "lab", packaging.lab, "LAB", lab_help)->required();
  add(package, "--output", packaging.output, "FILE", "Output file (default: NAME.zip)");
  add(package, "--secret", packaging.secret, "FILE", secret_help);
  package->add_flag("--for-students", packaging.for_students,
                    "Write the student edition, without hidden seeds or solutions");
}

}  // namespace

void add_grade_commands(CLI::App& app, SelectedCommand& command) {
  add_grade(app, command);
  add_lab(app, command);
}

}  // namespace faultrig
