// `faultrig lab check` tests whether a lab is fair, by grading its own solutions like submissions.
// `faultrig lab package` packs it into a zip archive for Gradescope or for students.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "campaign/grade/lab_files.hpp"
#include "campaign/grade/lab_package.hpp"
#include "campaign/grade/solutions.hpp"
#include "campaign/seeds.hpp"
#include "checkers/strings.hpp"
#include "cli/grade/grade_command.hpp"
#include "cli/grade/tools.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

std::vector<SolutionFile> files_of_solution(const fs::path& folder) {
  std::vector<SolutionFile> files;
  for (const auto& entry : fs::recursive_directory_iterator(folder)) {
    // pip compiles the Python files that it installs.
    if (!entry.is_regular_file() || entry.path().extension() == ".pyc") continue;
    files.push_back({entry.path().lexically_relative(folder).string(), read_file(entry.path())});
  }
  return files;
}

// Each in a folder of its own, as students hand theirs in.
std::vector<StudentSubmission> write_solutions(const Lab& lab,
                                               const std::vector<LabSolution>& solutions,
                                               const fs::path& to) {
  std::vector<StudentSubmission> works;
  for (const LabSolution& solution : solutions) {
    const fs::path from = (fs::path(lab.folder) / "solutions" / solution.folder).lexically_normal();
    if (!fs::is_directory(from)) {
      throw UsageError(
          fmt::format("the solution `{}` was not found: {}", solution.name, from.string()), "",
          solution.file, solution.line, 1);
    }
    const fs::path folder = to / solution.name;
    fs::remove_all(folder);
    for (const SolutionFile& one : changed_files(solution, files_of_solution(from))) {
      fs::create_directories((folder / one.name).parent_path());
      write_file(folder / one.name, one.text);
    }
    works.push_back({solution.name, folder, solution.loses});
  }
  return works;
}

void keep_named(const std::vector<std::string>& names, std::vector<LabSolution>& solutions) {
  std::vector<std::string> known;
  known.reserve(solutions.size());
  for (const LabSolution& solution : solutions) known.push_back(solution.name);
  for (const std::string& name : names) {
    if (std::ranges::count(known, name) > 0) continue;
    throw UsageError(fmt::format("the lab has no solution `{}`", name), did_you_mean(name, known));
  }
  std::erase_if(solutions, [&](const LabSolution& solution) {
    return !names.empty() && std::ranges::count(names, solution.name) == 0;
  });
}

// Students are graded by the lab's seeds, so these must find what is wrong, and more of them would
// hide that they do not. What is right must stand all that are asked for; of several right ones the
// first has to stand the hidden seeds as well, which take most of the time. A wrong solution is
// done when it has lost one of the items that it is to lose.
class LabCheck {
 public:
  LabCheck(const LabFlags& flags, const Lab& lab, const std::vector<LabSolution>& solutions,
           const std::vector<StudentSubmission>& works)
      : flags_(flags), lab_(lab), solutions_(solutions), works_(works), grades_(works.size()) {
    if (flags.seeds) seeds_ = read_seed_range(*flags.seeds, "--seeds", max_lab_seeds).count();
  }

  // False when it was interrupted.
  bool run() {
    std::vector<std::size_t> wrong;
    std::optional<std::string> seeds = flags_.seeds;
    for (std::size_t i = 0; i < solutions_.size(); ++i) {
      if (!is_right(i)) {
        wrong.push_back(i);
        continue;
      }
      // One after the other, each with all processors.
      if (!grade({i}, seeds, {})) return false;
      if (!seeds && !lab_.tests) seeds = fmt::format("1..{}", lab_.public_seeds);
    }
    return grade_wrong_solution(wrong, seeds_ > lab_.seeds.size() ? std::nullopt : flags_.seeds);
  }

  const std::vector<Grade>& grades() const { return grades_; }

  // A line for every item that was not tried with all seeds and needed them.
  std::vector<std::string> not_tried() const {
    std::vector<std::string> lines;
    if (lab_.tests) return lines;  // they need no more seeds once they have found their bug
    for (std::size_t i = 0; i < solutions_.size(); ++i) {
      for (const ItemGrade& item : grades_[i].items) {
        const bool is_decided =
            is_right(i) ? item.status == ItemStatus::lost
                        : item.is_graded() || !strings::is_among(item.id, solutions_[i].loses);
        if (is_decided || item.seeds >= item.planned_seeds) continue;
        lines.push_back(fmt::format("item `{}` was checked with {} of {} seeds for `{}`: {}",
                                    item.id, item.seeds, item.planned_seeds, solutions_[i].name,
                                    fmt::join(item.for_staff, "; ")));
      }
    }
    return lines;
  }

 private:
  bool is_right(std::size_t solution) const { return solutions_[solution].loses.empty(); }

  // By the first item that each is to lose, then by the second those that have passed it.
  bool grade_wrong_solution(std::vector<std::size_t> open,
                            const std::optional<std::string>& seeds) {
    if (flags_.all_items) return open.empty() || grade(open, seeds, {});
    for (std::size_t turn = 0;; ++turn) {
      std::erase_if(open, [&](std::size_t i) {
        return keep_lost(grades_[i]) || turn == solutions_[i].loses.size();
      });
      if (open.empty()) return true;
      if (!grade(open, seeds, turn)) return false;
    }
  }

  // What it passed before that tells nothing any more. False when it has lost nothing.
  static bool keep_lost(Grade& grade) {
    const auto is_lost = [](const ItemGrade& item) { return item.status == ItemStatus::lost; };
    if (std::none_of(grade.items.begin(), grade.items.end(), is_lost)) return false;
    std::erase_if(grade.items, std::not_fn(is_lost));
    return true;
  }

  // `turn`: of the items that each is to lose, only this one.
  bool grade(const std::vector<std::size_t>& chosen, const std::optional<std::string>& seeds,
             std::optional<std::size_t> turn) {
    GradeFlags grading;
    grading.lab = flags_.lab;
    grading.seeds = seeds;
    grading.time = flags_.time.value_or("24h");
    grading.jobs = flags_.jobs;
    grading.live = flags_.live;
    std::vector<StudentSubmission> works;
    for (const std::size_t i : chosen) {
      works.push_back(works_[i]);
      works.back().items.clear();
      if (turn) works.back().items.push_back(solutions_[i].loses[*turn]);
    }
    const Interruption signals;
    const ClassOptions options = class_options(grading, lab_, signals);
    ClassGrades result = grade_class(lab_, works, options, [&](std::size_t at, const Grade& grade) {
      if (is_right(chosen[at]) || turn) print_new_items(grade);
      if (!grade.is_complete || turn) return;
      fmt::print("{:<24} {}\n", grade.submission, summary_of(grade));
      std::fflush(stdout);
    });
    for (std::size_t i = 0; i < chosen.size(); ++i) {
      std::vector<ItemGrade> before = std::move(grades_[chosen[i]].items);
      grades_[chosen[i]] = std::move(result.grades[i]);
      std::vector<ItemGrade>& items = grades_[chosen[i]].items;
      items.insert(items.begin(), before.begin(), before.end());
    }
    return result.interrupted.empty();
  }

  // Thousands of seeds take hours.
  void print_new_items(const Grade& grade) {
    for (const ItemGrade& item : grade.items) {
      if (item.status == ItemStatus::waiting) continue;
      if (!said_.insert(grade.submission + " " + item.id).second) continue;
      const std::string_view word =
          item.status == ItemStatus::ungraded ? "ungraded" : to_string(item.status);
      fmt::print("{:<24} {} {}: {}\n", grade.submission, word, item.id, item.reason);
      std::fflush(stdout);
    }
  }

  const LabFlags& flags_;
  const Lab& lab_;
  const std::vector<LabSolution>& solutions_;
  const std::vector<StudentSubmission>& works_;
  std::vector<Grade> grades_;
  std::size_t seeds_ = lab_.seeds.size();
  std::set<std::string> said_;
};

}  // namespace

ExitCode lab_check_command(const LabFlags& flags) {
  Lab lab = find_lab(flags.lab);
  lab.is_live = flags.live;
  std::vector<std::string> items;
  for (const LabItem& item : lab.items) items.push_back(item.id);
  const fs::path file = fs::path(lab.folder) / "solutions.toml";
  if (!fs::exists(file)) {
    throw UsageError("the lab cannot be validated because it has no solutions.toml",
                     "see docs/grading.md for the format of that file", file.string());
  }
  auto solutions = read_solutions(read_file(file), file.string(), items);
  keep_named(flags.solutions, solutions);
  const fs::path folder = fs::path(flags.results_folder) / ("check-" + lab.name);
  const auto works = write_solutions(lab, solutions, folder);
  if (!lab.tests) require_grading_tools(lab, works);
  LabCheck check(flags, lab, solutions, works);
  if (!check.run()) return ExitCode::interrupted;
  fmt::print("\n{}", item_coverage_table(solutions, check.grades()));
  const std::vector<std::string> faults = lab_defects(solutions, check.grades());
  const std::vector<std::string> not_tried = check.not_tried();
  for (const auto* lines : {&faults, &not_tried}) {
    for (const std::string& line : *lines) fmt::print("\n{}\n", line);
  }
  if (!faults.empty()) return ExitCode::anomaly;  // the solutions are there to be looked at
  std::error_code ignored;
  fs::remove_all(folder, ignored);
  if (!not_tried.empty()) return ExitCode::unknown;
  fmt::print("\nthe lab grades its {} solutions as expected\n", solutions.size());
  return ExitCode::valid;
}

ExitCode lab_package_command(const LabFlags& flags) {
  Lab lab = find_lab(flags.lab);
  derive_hidden_seeds(lab, flags.secret);
  if (!flags.for_students) warn_of_public_seeds(lab);
  const std::string content = flags.for_students ? packed_for_students(lab, flags.secret)
                                                 : packed_for_gradescope(lab, flags.secret);
  const std::string default_name = lab.name + (flags.for_students ? "-for-students.zip" : ".zip");
  const std::string file = flags.output.empty() ? default_name : flags.output;
  write_file(file, content);
  fmt::print("{} ({:.1f} MB)\n", file, static_cast<double>(content.size()) / 1e6);
  if (flags.for_students) return ExitCode::valid;
  for (const UngradableProgram& work : ungradable_programs(lab)) {
    fmt::print("  {} will not be graded on Gradescope: none of the lab's packages provides `{}`\n",
               work.file, work.program);
  }
  if (std::ranges::any_of(lab.programs, &LabProgram::has_threads)) {
    fmt::print(
        "  submissions that need a VM (Python threads, or Go with its own sockets) will not be "
        "graded on Gradescope\n");
  }
  return ExitCode::valid;
}

}  // namespace faultrig
