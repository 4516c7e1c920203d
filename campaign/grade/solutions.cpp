#include "campaign/grade/solutions.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>

#include "campaign/grade/lab_keys.hpp"
#include "checkers/strings.hpp"
#include "harness/errors.hpp"
#include "harness/plan/keys/declared_options.hpp"
#include "harness/plan/plan.hpp"
#include "harness/plan/toml_reader.hpp"
#include "harness/store.hpp"

namespace faultrig {
namespace {

std::size_t count_in_text(const std::string& text, const std::string& part) {
  std::size_t count = 0;
  for (std::size_t at = text.find(part); at != std::string::npos; at = text.find(part, at + 1)) {
    ++count;
  }
  return count;
}

TextChange read_change(const Options& options) {
  return {options.text("replace", ""), options.text("by", ""), options.place().line};
}

LabSolution read_solution(const TomlTable& table, const std::vector<std::string>& items) {
  const DeclaredOptions options(table, declared::solutions().at("solution"));
  LabSolution solution;
  solution.file = options.place().file;
  solution.line = options.place().line;
  solution.name = options.text("name", "");
  if (solution.name.empty() || !is_run_name(solution.name)) {
    throw options.error("name", "a solution needs a name of letters, digits, - and _");
  }
  solution.folder = options.text("folder", solution.name);
  if (options.has("replace")) solution.changes.push_back(read_change(options));
  for (const TomlTable& change : table.list("change")) {
    solution.changes.push_back(read_change(DeclaredOptions(change.plain(), options.key("change"))));
  }
  solution.loses = options.texts("loses", {});
  for (const std::string& id : solution.loses) {
    if (strings::is_among(id, items)) continue;
    throw options.error("loses", fmt::format("the lab has no item `{}`", id),
                        did_you_mean(id, items));
  }
  return solution;
}

std::vector<LabSolution> solutions_in(const TomlTable& root,
                                      const std::vector<std::string>& items) {
  root.expect_only_tables(declared::solutions().table_names());
  std::vector<LabSolution> solutions;
  for (const TomlTable& one : root.list("solution")) {
    solutions.push_back(read_solution(one, items));
  }
  return solutions;
}

std::vector<LabSolution> included_solutions(const Options& head, const std::string& file,
                                            const std::vector<std::string>& items) {
  if (!head.has("include")) return {};
  const std::filesystem::path other =
      std::filesystem::path(file).parent_path() / head.text("include", "");
  if (!std::filesystem::is_regular_file(other)) {
    throw head.error("include", fmt::format("there is no file `{}`", other.string()));
  }
  const TomlTable root = read_toml(read_file(other), other.string());
  root.options.expect_only(declared::included_solutions().names());
  return solutions_in(root, items);
}

bool is_lost(const Grade& grade, const std::string& id) {
  return std::any_of(grade.items.begin(), grade.items.end(), [&](const ItemGrade& item) {
    return item.id == id && item.status == ItemStatus::lost;
  });
}

}  // namespace

std::vector<LabSolution> read_solutions(std::string_view toml, const std::string& file,
                                        const std::vector<std::string>& items) {
  const TomlTable root = read_toml(toml, file);
  root.options.expect_only(declared::solutions().names());
  std::vector<LabSolution> solutions = solutions_in(root, items);
  std::ranges::move(included_solutions(root.options, file, items), std::back_inserter(solutions));
  if (solutions.empty()) {
    throw UsageError("there is no [[solution]]", "list the lab's correct solution first", file, 1,
                     1);
  }
  return solutions;
}

std::vector<SolutionFile> changed_files(const LabSolution& solution,
                                        std::vector<SolutionFile> files) {
  for (const TextChange& change : solution.changes) {
    std::size_t found = 0;
    for (const SolutionFile& file : files) found += count_in_text(file.text, change.replace);
    if (change.replace.empty() || found != 1) {
      throw UsageError(
          fmt::format("the text that `{}` replaces occurs {} times, but must occur exactly once",
                      solution.name, found),
          "copy it from the solution, with its spaces", solution.file, change.line, 1);
    }
    for (SolutionFile& file : files) {
      const std::size_t at = file.text.find(change.replace);
      if (at != std::string::npos) file.text.replace(at, change.replace.size(), change.by);
    }
  }
  return files;
}

std::vector<std::string> lab_defects(const std::vector<LabSolution>& solutions,
                                     const std::vector<Grade>& grades) {
  std::vector<std::string> faults;
  for (std::size_t i = 0; i < solutions.size(); ++i) {
    const LabSolution& solution = solutions[i];
    for (const ItemGrade& item : grades.at(i).items) {
      const bool is_meant = strings::is_among(item.id, solution.loses);
      // Time ended: whoever asked for so many seeds says so.
      const bool is_tried_in_part = item.seeds > 0 && item.seeds < item.planned_seeds;
      if (!item.is_graded() && is_tried_in_part) continue;
      // A mistake may keep another item's scenario from occurring.
      if (!solution.loses.empty() && !is_meant) continue;
      if (item.status == ItemStatus::ungraded || item.status == ItemStatus::waiting) {
        faults.push_back(fmt::format(
            "item `{}` could not be graded for `{}`: {}", item.id, solution.name,
            fmt::join(item.for_staff.empty() ? grades.at(i).for_staff : item.for_staff, "; ")));
      } else if (item.status == ItemStatus::lost && solution.loses.empty()) {
        faults.push_back(fmt::format("item `{}` fails `{}`, which is a correct solution: {}",
                                     item.id, solution.name, item.reason));
      } else if (item.status == ItemStatus::earned && is_meant) {
        faults.push_back(fmt::format("item `{}` passes `{}`, which is an incorrect solution: {}",
                                     item.id, solution.name, item.reason));
      }
    }
  }
  return faults;
}

std::string item_coverage_table(const std::vector<LabSolution>& solutions,
                                const std::vector<Grade>& grades) {
  std::string text = fmt::format("{:<16} {:>6}  finds\n", "item", "points");
  for (const ItemGrade& item : grades.front().items) {
    std::vector<std::string> found;
    for (std::size_t i = 0; i < solutions.size(); ++i) {
      if (is_lost(grades[i], item.id)) found.push_back(solutions[i].name);
    }
    text += fmt::format(
        "{:<16} {:>6}  {}\n", item.id, item.max_points,
        found.empty() ? "none of the wrong solutions" : fmt::format("{}", fmt::join(found, ", ")));
  }
  return text;
}

}  // namespace faultrig
