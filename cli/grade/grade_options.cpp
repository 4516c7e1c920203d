// The flags of `faultrig grade` and `faultrig lab`. No logic.
#include <CLI/CLI.hpp>
#include <memory>

#include "cli/grade/grade_command.hpp"
#include "runner/child_processes.hpp"

namespace faultrig {
namespace {

constexpr const char* live_help =
    "Run multithreaded submissions on this host, without a VM or a sandbox; use it only for code "
    "that you trust";

constexpr const char* secret_help = "Derive the hidden seeds from the secret in this file";

template <typename Target>
CLI::Option* grade_option(CLI::App* command, const char* name, Target& target, const char* type,
                          const char* help, const char* fallback = "") {
  return command->add_option(name, target, help)->type_name(type)->default_str(fallback);
}

void add_grade(CLI::App& app, std::function<ExitCode()>& command) {
  const auto flags = std::make_shared<GradeFlags>();
  CLI::App* grade = app.add_subcommand("grade", "Grade students' submissions for a lab");
  grade_option(grade, "lab", flags->lab, "LAB", "A bundled lab, or a folder that contains lab.toml")
      ->required();
  grade_option(grade, "work", flags->work, "FOLDER", "The submissions, one folder each")
      ->required();
  grade_option(grade, "--item", flags->items, "ID", "Grade only this item; may be repeated")
      ->allow_extra_args(false);
  grade_option(grade, "--seed", flags->seed, "N",
               "Run only this seed, and store the run with its report");
  grade_option(grade, "--seeds", flags->seeds, "FIRST..LAST",
               "Use these seeds instead of the lab's");
  grade_option(grade, "--secret", flags->secret, "FILE", secret_help);
  grade_option(grade, "--time", flags->time, "TIME",
               "Time limit per submission (default: the lab's)");
  grade_option(grade, "--jobs", flags->jobs, "N",
               "Submissions to grade in parallel, or parallel runs if there is only one submission",
               "1")
      ->check(CLI::Range(1, 256));
  grade_option(grade, "--results", flags->results_folder, "FOLDER",
               "Folder in which results are stored", "grades");
  grade_option(grade, "--control-group", flags->control_group, "FOLDER",
               "Create a cgroup for each submission under this one, to limit its total memory");
  grade_option(grade, "--gradescope", flags->gradescope, "FILE",
               "Also write Gradescope's results.json to this file (one submission only)");
  grade_option(grade, "--junit", flags->junit, "FILE",
               "Write a JUnit report with one test suite per submission");
  grade_option(grade, "--csv", flags->csv, "FILE", "Write the points as CSV");
  grade_option(grade, "--html", flags->html, "FILE", "Write an HTML report for the whole class");
  grade->add_flag("--rerun,--anew", flags->anew,
                  "Grade submissions again even if they have not changed");
  grade->add_flag("--live", flags->live, live_help);
  grade->add_flag("--quiet", flags->quiet, "Print only one line per submission");
  grade->add_option("--worker", flags->worker)->group("");  // of our own processes
  grade->add_flag("--worker-counts-cpu-time", flags->worker_counts_cpu_time)->group("");
  grade->callback([flags, &command] {
    command = [flags] { return flags->worker.empty() ? grade_command(*flags) : grade_one(*flags); };
  });
}

void add_lab(CLI::App& app, std::function<ExitCode()>& command) {
  CLI::App* lab = app.add_subcommand("lab", "Validate a lab, or package it for Gradescope");
  lab->require_subcommand(1);
  const auto flags = std::make_shared<LabFlags>();
  CLI::App* check =
      lab->add_subcommand("check", "Grade the lab's own correct and incorrect solutions");
  grade_option(check, "lab", flags->lab, "LAB", "A bundled lab, or a folder that contains lab.toml")
      ->required();
  grade_option(check, "--seeds", flags->seeds, "FIRST..LAST",
               "Use these seeds instead of the lab's; incorrect solutions never get more seeds "
               "than students do");
  grade_option(check, "--time", flags->time, "TIME", "Time limit per solution", "24h");
  flags->jobs = usable_cores();
  grade_option(check, "--jobs", flags->jobs, "N",
               "Runs or incorrect solutions to grade in parallel", "one per core")
      ->check(CLI::Range(1, 256));
  grade_option(check, "--results", flags->results_folder, "FOLDER",
               "Folder in which results are stored", "grades");
  grade_option(check, "--solution", flags->solutions, "NAME",
               "Grade only this solution; may be repeated")
      ->allow_extra_args(false);
  check->add_flag("--live", flags->live, live_help);
  check->add_flag(
      "--all-items", flags->all_items,
      "Grade incorrect solutions on every item, instead of stopping at the first expected failure");
  check->callback([flags, &command] { command = [flags] { return lab_check_command(*flags); }; });
  CLI::App* package =
      lab->add_subcommand("package", "Write the autograder zip file for Gradescope");
  grade_option(package, "lab", flags->lab, "LAB",
               "A bundled lab, or a folder that contains lab.toml")
      ->required();
  grade_option(package, "--output", flags->output, "FILE", "Output file (default: NAME.zip)");
  grade_option(package, "--secret", flags->secret, "FILE", secret_help);
  package->add_flag("--for-students", flags->for_students,
                    "Write the student edition, without hidden seeds or solutions");
  package->callback(
      [flags, &command] { command = [flags] { return lab_package_command(*flags); }; });
}

}  // namespace

void add_grade_commands(CLI::App& app, std::function<ExitCode()>& command) {
  add_grade(app, command);
  add_lab(app, command);
}

}  // namespace faultrig
