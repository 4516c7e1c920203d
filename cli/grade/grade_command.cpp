// `faultrig grade`: grades submissions by the items of a lab, or reproduces one run for a student.
// It also has the entry point of the workers, and the flags of `grade` and `lab`.
#include "cli/grade/grade_command.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstdio>
#include <filesystem>
#include <new>
#include <set>
#include <utility>

#include "campaign/grade/check_item.hpp"
#include "campaign/grade/decisions.hpp"
#include "campaign/grade/lab_files.hpp"
#include "campaign/grade/late_messages.hpp"
#include "campaign/grade/students_tests.hpp"
#include "campaign/grade/submission.hpp"
#include "campaign/grade/threaded_work.hpp"
#include "campaign/grade/time_limits.hpp"
#include "campaign/seeds.hpp"
#include "checkers/history/shown_text.hpp"
#include "cli/commands.hpp"
#include "cli/flag_definitions.hpp"
#include "cli/grade/tools.hpp"
#include "experiment/targets.hpp"
#include "harness/errors.hpp"
#include "harness/plan/plan_fields.hpp"
#include "harness/plan/toml_reader.hpp"
#include "harness/store.hpp"
#include "live/spawn/exit_deadline.hpp"
#include "live/spawn/process_stat.hpp"
#include "live/stepped/stepped_target.hpp"
#include "reports/grade_class.hpp"
#include "reports/grade_results.hpp"
#include "reports/words.hpp"
#include "runner/bundled.hpp"
#include "runner/child_processes.hpp"
#include "runner/memory_limit.hpp"
#include "runner/output.hpp"
#include "runner/simulation_runner.hpp"
#include "runner/stored_reports.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

void make_results_folder(const fs::path& folder) {
  std::error_code error;
  fs::create_directories(folder, error);
  if (error) throw EnvironmentError("cannot create the folder", folder.string(), error.value());
}

// There is a whole file at every moment, for those who look.
void keep_grade(const GradeFlags& flags, const Grade& grade) {
  const fs::path folder = fs::path(flags.results_folder) / grade.submission;
  make_results_folder(folder);
  write_file(folder / "grade.json", grade_json(grade));
  write_file(folder / "results.json", gradescope_json(grade));
  if (!flags.gradescope.empty()) write_file(flags.gradescope, gradescope_json(grade));
}

void write_class_reports(const GradeFlags& flags, const std::vector<Grade>& grades) {
  const fs::path folder = flags.results_folder;
  const std::string html = grades_html(grades), csv = grades_csv(grades);
  const std::string junit = grades_junit(grades);
  write_file(folder / "index.html", html);
  write_file(folder / "grades.csv", csv);
  write_file(folder / "junit.xml", junit);
  write_file(folder / "mistakes.csv", mistakes_csv(grades));
  if (!flags.html.empty()) write_file(flags.html, html);
  if (!flags.csv.empty()) write_file(flags.csv, csv);
  if (!flags.junit.empty()) write_file(flags.junit, junit);
}

void print_items(const Grade& grade) {
  if (!grade.refusal.empty()) fmt::print("\n{}", visible(grade.refusal));
  for (const ItemGrade& item : grade.items) {
    const std::string points = item.is_graded() ? std::to_string(item.points()) : "?";
    fmt::print("\n{:>3} of {:<3} {}\n", points, item.max_points, visible(item.title));
    const bool was_said =
        !grade.refusal.empty() && item.status == ItemStatus::lost && !item.override_points;
    if (!was_said) fmt::print("{}", visible(explanation_of(item)));
  }
  for (const std::string& note : staff_notes_of(grade))
    fmt::print("\nfor staff: {}\n", visible(note));
}

std::uint64_t seed_of(const std::string& text) {
  const SeedRange seeds = read_seed_range(text, "--seed", max_lab_seeds);
  if (seeds.count() == 1) return seeds.first;
  throw UsageError("--seed takes a single seed", "omit it to run all of the lab's seeds");
}

ExitCode code_of_grades(const std::vector<Grade>& grades) {
  for (const Grade& grade : grades) {
    for (const ItemGrade& item : grade.items) {
      const bool is_open = item.status == ItemStatus::ungraded ||
                           (grade.is_complete && item.status == ItemStatus::waiting);
      if (is_open) return ExitCode::environment;
    }
  }
  return ExitCode::valid;
}

// An Interruption that ends the command within seconds, whatever the submission does.
class InterruptionDeadline {
 public:
  Cancellation cancellation() const { return signals_.cancellation(); }

 private:
  Interruption signals_;
  live::ExitDeadline deadline_{[this] { return cancellation().reason().why; },
                               static_cast<int>(ExitCode::interrupted)};
};

ExitCode show_refusal(const std::string& refusal) {
  fmt::print("{}", visible(refusal));
  return ExitCode::anomaly;
}

// Adds what the scenario does, and which messages were late, to the stored reports of a failure.
void explain_failure(const Runner& runner, const Trial& trial, const LabItem& item, bool is_quiet) {
  std::vector<std::string> sentences = late_messages(runner, trial.run);
  if (std::string scenario = item.describe_schedule(trial.request.seed); !scenario.empty()) {
    std::ranges::replace(scenario, '\n', ' ');
    scenario.erase(scenario.find_last_not_of(' ') + 1);
    sentences.insert(sentences.begin(), "The scenario: " + scenario);
  }
  if (sentences.empty()) return;
  add_to_reports(trial.folder, sentences);
  if (is_quiet) return;
  for (const std::string& sentence : sentences) fmt::print("\n{}", visible(wrapped(sentence, "")));
}

ExitCode show_simulation(ReadySimulation simulation, const Lab& lab, const LabItem& item,
                         const GradeFlags& flags) {
  Experiment experiment = experiment_of(std::move(simulation));
  experiment.plan.name = lab.name;
  experiment.command = fmt::format("faultrig grade {} {} --item {}", shell_word(flags.lab),
                                   shell_word(flags.work[0]), flags.items[0]);
  const auto runner = make_simulation_runner(std::move(experiment), {.quiet = flags.quiet});
  const InterruptionDeadline interruption;
  const RunRequest request{.seed = seed_of(*flags.seed), .is_stored = true};
  const Trial trial = runner->run(request, interruption.cancellation());
  if (trial.run.judgement.validity == Validity::invalid && !trial.was_cancelled) {
    explain_failure(*runner, trial, item, flags.quiet);
  }
  return interruption.cancellation().is_requested() ? ExitCode::interrupted
                                                    : trial.result.exit_code;
}

// Tests are shown on the system as it should be: there they must not fail.
ExitCode show_tests(const Lab& lab, const LabItem& item, const StudentSubmission& work,
                    const GradeFlags& flags) {
  const fs::path file = file_of_tests(lab, work.work);
  if (file.empty()) return show_refusal(fmt::format("There is no {}.\n", lab.tests->file));
  return show_simulation(*make_student_test_runners(lab, item, file).clean->experiment().simulation,
                         lab, item, flags);
}

ExitCode show_program(const Lab& lab, const LabItem& item, const StudentSubmission& work,
                      const GradeFlags& flags) {
  const std::uint64_t seed = seed_of(*flags.seed);
  const fs::path folder =
      fs::absolute(flags.results_folder).lexically_normal() / work.name / "submission";
  require_grading_tools(lab, {work});
  const fs::path copy = fs::weakly_canonical(folder), original = fs::weakly_canonical(work.work);
  if (copy.parent_path() == original || std::ranges::mismatch(copy, original).in1 == copy.end()) {
    throw UsageError(
        fmt::format("the working copy in {} would replace the submission's files", folder.string()),
        "choose another folder with --results");
  }
  fs::remove_all(folder);
  make_results_folder(folder);
  const CgroupFolder group = control_group_for(lab, flags.control_group, 1);
  BuiltSubmission in;
  {
    const InterruptionDeadline interruption;
    in = build_submission(lab, work.work, folder, group ? group->string() : "");
    if (interruption.cancellation().is_requested()) return ExitCode::interrupted;
  }
  if (!in.staff_problem.empty())
    throw EnvironmentError("cannot run", work.name, 0, in.staff_problem);
  if (!in.missing_tool.empty())
    throw EnvironmentError("cannot find", in.missing_tool, 0, "install it");
  if (!in.refusal.empty()) return show_refusal(in.refusal);
  if (!in.has_threads) {
    return show_simulation(
        *make_item_runners(item, in.manifest).for_seed(seed).experiment().simulation, lab, item,
        flags);
  }
  const fs::path output = folder / "output.txt";
  const int code = ThreadedSubmission(lab, folder).run(item, seed, RunFlags().runs_folder, output);
  fmt::print("{}", read_file(output));
  return static_cast<ExitCode>(code);
}

// One run, stored like any other: to be looked at, replayed and shrunk.
ExitCode show_run(const Lab& lab, const GradeFlags& flags) {
  if (flags.items.size() != 1 || flags.work.size() != 1) {
    throw UsageError(
        "--seed needs exactly one submission and one item",
        "give one folder and one --item, as in the command printed for an invalid item");
  }
  const LabItem& item = find_item(lab, flags.items[0]);
  const StudentSubmission work = name_submissions(flags.work).front();
  return lab.tests ? show_tests(lab, item, work, flags) : show_program(lab, item, work, flags);
}

// An old or broken file is no reason to stop: its work is graded again.
std::optional<Grade> grade_of_before(const GradeFlags& flags, const std::string& submission) {
  const fs::path file = fs::path(flags.results_folder) / submission / "grade.json";
  if (flags.ignores_cache || !fs::exists(file)) return std::nullopt;
  try {
    return read_grade_json(read_file(file), file.string());
  } catch (const UsageError&) {
    return std::nullopt;
  }
}

// On standard error, since it says nothing about anybody's work.
class ClassProgress {
 public:
  explicit ClassProgress(std::size_t all) : all_(all) {}

  // `was_graded`: now, and not before.
  void note_end(bool was_graded) {
    ++done_;
    if (was_graded) ++graded_;
    if (!was_graded || done_ == all_) return;
    const auto spent = std::chrono::duration<double>(machine_time() - began_).count();
    const double left = spent / static_cast<double>(graded_) * static_cast<double>(all_ - done_);
    fmt::print(stderr, "{} of {} graded, about {:.0f} min left\n", done_, all_,
               std::ceil(left / 60));
  }

 private:
  std::size_t all_, done_ = 0, graded_ = 0;
  std::chrono::nanoseconds began_ = machine_time();
};

// The file may also have decisions on submissions of earlier commands.
std::vector<StaffDecision> find_decisions(const Lab& lab,
                                          const std::vector<StudentSubmission>& works,
                                          const fs::path& results) {
  const fs::path file = decisions_file(lab, results);
  if (!fs::exists(file)) return {};
  std::vector<StaffDecision> decisions = read_decisions(read_file(file), file.string(), lab);
  for (const StaffDecision& decision : decisions) {
    const bool is_known =
        std::ranges::count(works, decision.submission, &StudentSubmission::name) > 0 ||
        fs::exists(results / decision.submission / "grade.json");
    if (is_known) continue;
    fmt::print(stderr, "warning: {} names the submission `{}`, which has not been graded here\n",
               file.string(), visible_line(decision.submission));
  }
  return decisions;
}

// With the first ungraded item as its example.
void print_how_to_decide(const std::vector<Grade>& grades, const fs::path& file) {
  for (const Grade& grade : grades) {
    const auto item = std::ranges::find_if_not(grade.items, &ItemGrade::is_graded);
    if (item == grade.items.end()) continue;
    fmt::print(
        "\nStaff can settle an ungraded item by adding this to {} and grading again:\n"
        "  [[decision]]\n  submission = {}\n  item = \"{}\"\n  points = N  # 0 to {}\n",
        file.string(), visible_line(toml_value(Value(grade.submission))), item->id,
        item->max_points);
    return;
  }
}

std::vector<std::string> folders_to_grade(const Lab& lab, const GradeFlags& flags) {
  if (flags.work.size() != 1 || !flags.gradescope.empty()) return flags.work;
  std::vector<std::string> folders = submissions_in(lab, flags.work.front());
  return folders.empty() ? flags.work : folders;
}

// Students have their copy of a lab under its name. The terminal and the class report are read
// here, where only a bundled lab can be found by its name.
void name_folder_of_lab(const Lab& lab, Grade& grade) {
  if (fs::path(lab.folder).parent_path() == share_folder() / "labs") return;
  const std::string command = "faultrig grade ", by_name = command + lab.name + " ";
  const std::string folder = shell_word(fs::weakly_canonical(lab.folder).string());
  for (ItemGrade& item : grade.items) {
    if (item.repeat_with.starts_with(by_name))
      item.repeat_with.replace(command.size(), lab.name.size(), folder);
  }
}

ClassGrades grade_and_report(const Lab& lab, const std::vector<StudentSubmission>& works,
                             const GradeFlags& flags) {
  const std::vector<StaffDecision> decisions = find_decisions(lab, works, flags.results_folder);
  const Interruption signals;
  ClassOptions options = class_options(flags, lab, signals);
  options.earlier = [&flags](const std::string& name) { return grade_of_before(flags, name); };
  ClassProgress progress(works.size());
  std::set<std::size_t> begun;
  ClassGrades result = grade_class(lab, works, options, [&](std::size_t number, Grade grade) {
    apply_decisions(decisions, grade);
    keep_grade(flags, grade);
    if (!grade.is_complete) {
      begun.insert(number);
      return;
    }
    fmt::print("{:<24} {}\n", visible_line(grade.submission), summary_of(grade));
    std::fflush(stdout);
    if (!flags.quiet) progress.note_end(begun.contains(number));
  });
  for (Grade& grade : result.grades) {
    apply_decisions(decisions, grade);
    name_folder_of_lab(lab, grade);
  }
  return result;
}

constexpr const char* live_help =
    "Run multithreaded submissions on this host, without a VM or a sandbox; use it only for code "
    "that you trust";

constexpr const char* secret_help = "Derive the hidden seeds from the secret in this file";

constexpr const char* lab_help = "A bundled lab, or a folder that contains lab.toml";

ExitCode grade_or_work(const GradeFlags& flags) {
  return flags.worker.empty() ? grade_command(flags) : grade_worker_command(flags);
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
  grade->add_flag("--rerun,--anew", flags.ignores_cache,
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

// For the grader itself, whose memory a flood of messages would fill.
constexpr std::size_t max_memory = std::size_t{2} << 30;

const SimulatedTarget* guarded_program(const TargetManifest& manifest) {
  return guarded_target(live::stepped_target(manifest));
}

int exit_code_of_work(const Lab& lab, const GradingJob& order) {
  try {
    grade_submission(lab, order);
    return static_cast<int>(ExitCode::valid);
  } catch (const std::bad_alloc&) {
    fmt::print(stderr, "faultrig: {}\n", out_of_memory_message());
    return flooded_worker_exit;
  }
}

}  // namespace

ExitCode grade_command(const GradeFlags& flags) {
  Lab lab = find_lab(flags.lab);
  lab.is_live = flags.live;
  if (flags.seed) return show_run(lab, flags);
  derive_hidden_seeds(lab, flags.secret);
  if (!flags.seeds) warn_of_public_seeds(lab);
  if (flags.seeds) lab.seeds = read_seed_range(*flags.seeds, "--seeds", max_lab_seeds).all();
  const std::vector<StudentSubmission> works = name_submissions(folders_to_grade(lab, flags));
  if (!flags.gradescope.empty() && works.size() != 1) {
    throw UsageError("--gradescope needs a single submission",
                     "each submission already gets its own results.json in the results folder");
  }
  if (!flags.control_group.empty() && lab.tests) {
    throw UsageError("--control-group only applies to submissions that are programs",
                     "this lab grades students' tests, so remove the flag");
  }
  if (flags.control_group.empty() && !flags.quiet && !lab.tests) {
    fmt::print(stderr,
               "the memory limit applies to each process separately; use --control-group to limit "
               "a submission's total memory\n");
  }
  // Gradescope shows its results to the student, who has to hear why there are none.
  if (!lab.tests && flags.gradescope.empty()) require_grading_tools(lab, works);
  const ClassGrades result = grade_and_report(lab, works, flags);
  write_class_reports(flags, result.grades);
  if (!flags.quiet && result.grades.size() == 1) print_items(result.grades.front());
  if (!flags.quiet && result.interrupted.empty()) {
    print_how_to_decide(result.grades, decisions_file(lab, flags.results_folder));
  }
  if (!flags.quiet) {
    fmt::print("\n{}\n", (fs::path(flags.results_folder) / "index.html").string());
  }
  if (!result.interrupted.empty()) return ExitCode::interrupted;
  return code_of_grades(result.grades);
}

void add_grade_commands(CLI::App& app, SelectedCommand& command) {
  add_grade(app, command);
  add_lab(app, command);
}

ExitCode grade_worker_command(const GradeFlags& flags) {
  const MemoryLimit limit(max_memory);  // a VM gets more
  live::adopt_orphans();
  find_program_target = guarded_program;
  Lab lab = find_lab(flags.lab);
  lab.is_live = flags.live;
  derive_hidden_seeds(lab, flags.secret);
  GradingJob order;
  if (flags.seeds) {
    order.lab_seeds =
        std::exchange(lab.seeds, read_seed_range(*flags.seeds, "--seeds", max_lab_seeds).all());
  }
  order.work = flags.work.front();
  order.file = flags.worker;
  order.time = flags.time ? parse_duration(*flags.time, "--time") : lab.time_limit;
  order.counts_cpu_time = flags.worker_counts_cpu_time;
  order.jobs = flags.jobs;
  order.control_group = flags.control_group;
  const int code = exit_code_of_work(lab, order);
  std::fflush(nullptr);
  live::kill_all_children();
  ::_exit(code);  // the pools of programs would wait for theirs
}

}  // namespace faultrig
