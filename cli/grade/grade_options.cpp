// The flags of `faultrig grade` and `faultrig lab`. No logic.
#include <CLI/CLI.hpp>
#include <memory>

#include "cli/grade/grade_command.hpp"
#include "runner/child_processes.hpp"

namespace faultrig {
namespace {

constexpr const char* live_help =
    "Run work with threads live and unconfined, not in a machine; for work that you trust";

constexpr const char* secret_help = "Derive the hidden seeds from the secret in this file";

template <typename Target>
CLI::Option* grade_option(CLI::App* command, const char* name, Target& target, const char* type,
                          const char* help, const char* fallback = "") {
  return command->add_option(name, target, help)->type_name(type)->default_str(fallback);
}

void add_grade(CLI::App& app, std::function<ExitCode()>& command) {
  const auto flags = std::make_shared<GradeFlags>();
  CLI::App* grade = app.add_subcommand("grade", "Grade students' work by the items of a lab");
  grade_option(grade, "lab", flags->lab, "LAB", "A shipped lab, or a folder with lab.toml")
      ->required();
  grade_option(grade, "work", flags->work, "FOLDER", "What each student handed in")->required();
  grade_option(grade, "--item", flags->items, "ID", "Only this item; may be repeated")
      ->allow_extra_args(false);
  grade_option(grade, "--seed", flags->seed, "N",
               "Only this seed, whose run is stored with its page");
  grade_option(grade, "--seeds", flags->seeds, "FIRST..LAST", "In place of the lab's seeds");
  grade_option(grade, "--secret", flags->secret, "FILE", secret_help);
  grade_option(grade, "--time", flags->time, "TIME", "For each submission, in place of the lab's");
  grade_option(grade, "--jobs", flags->jobs, "N", "Submissions at a time; runs of a single one",
               "1")
      ->check(CLI::Range(1, 256));
  grade_option(grade, "--results", flags->results_folder, "FOLDER", "Where results are kept",
               "grades");
  grade_option(grade, "--control-group", flags->control_group, "FOLDER",
               "Below it each submission gets a control group, which limits all its memory");
  grade_option(grade, "--gradescope", flags->gradescope, "FILE",
               "Write Gradescope's results.json of the one submission to this file as well");
  grade_option(grade, "--junit", flags->junit, "FILE",
               "Write a JUnit report, a suite a submission");
  grade_option(grade, "--csv", flags->csv, "FILE", "Write a table of points");
  grade_option(grade, "--html", flags->html, "FILE", "Write the page of the class");
  grade->add_flag("--anew", flags->anew, "Judge again what was judged and has not changed");
  grade->add_flag("--live", flags->live, live_help);
  grade->add_flag("--quiet", flags->quiet, "Only a line a submission");
  grade->add_option("--worker", flags->worker)->group("");  // of our own processes
  grade->callback([flags, &command] {
    command = [flags] { return flags->worker.empty() ? grade_command(*flags) : grade_one(*flags); };
  });
}

void add_lab(CLI::App& app, std::function<ExitCode()>& command) {
  CLI::App* lab = app.add_subcommand("lab", "Try a lab, or pack it for Gradescope");
  lab->require_subcommand(1);
  const auto flags = std::make_shared<LabFlags>();
  CLI::App* check = lab->add_subcommand("check", "Grade the lab's own right and wrong solutions");
  grade_option(check, "lab", flags->lab, "LAB", "A shipped lab, or a folder with lab.toml")
      ->required();
  grade_option(check, "--seeds", flags->seeds, "FIRST..LAST",
               "In place of the lab's seeds; wrong solutions get no more than students' work");
  grade_option(check, "--time", flags->time, "TIME", "For each solution", "24h");
  flags->jobs = usable_cores();
  grade_option(check, "--jobs", flags->jobs, "N", "Runs or wrong solutions at a time",
               "one a processor")
      ->check(CLI::Range(1, 256));
  grade_option(check, "--results", flags->results_folder, "FOLDER", "Where results are kept",
               "grades");
  grade_option(check, "--solution", flags->solutions, "NAME", "Only this one; may be repeated")
      ->allow_extra_args(false);
  check->add_flag("--live", flags->live, live_help);
  check->add_flag("--all-items", flags->all_items,
                  "Judge wrong solutions by all items, not only until one is lost that they should "
                  "lose");
  check->callback([flags, &command] { command = [flags] { return lab_check_command(*flags); }; });
  CLI::App* package = lab->add_subcommand("package", "Write the zip that Gradescope takes");
  grade_option(package, "lab", flags->lab, "LAB", "A shipped lab, or a folder with lab.toml")
      ->required();
  grade_option(package, "--output", flags->output, "FILE", "Where it goes; else NAME.zip");
  grade_option(package, "--secret", flags->secret, "FILE", secret_help);
  package->add_flag("--for-students", flags->for_students,
                    "The lab as students may have it: no hidden seeds, no solutions");
  package->callback(
      [flags, &command] { command = [flags] { return lab_package_command(*flags); }; });
}

}  // namespace

void add_grade_commands(CLI::App& app, std::function<ExitCode()>& command) {
  add_grade(app, command);
  add_lab(app, command);
}

}  // namespace faultrig
