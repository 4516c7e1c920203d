#include "reports/suite/changes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <map>
#include <set>

#include "checkers/history/shown_text.hpp"

namespace faultrig {
namespace {

constexpr std::size_t told_changes = 30;

bool was_run(const CellResult& cell) { return cell.status != CellStatus::not_run; }

std::map<std::string_view, const CellResult*> by_id(const SuiteResults& results) {
  std::map<std::string_view, const CellResult*> cells;
  for (const CellResult& cell : results.cells) {
    if (was_run(cell)) cells.emplace(cell.id, &cell);
  }
  return cells;
}

std::set<std::string> problem_names(const SuiteResults& results) {
  std::set<std::string> names;
  for (const SuiteProblem& problem : problems_of(results)) names.insert(problem.name);
  return names;
}

void sort_change(const CellResult& before, const CellResult& after, SuiteChanges& changes) {
  const bool was_good = is_passing_status(before.status), is_good = is_passing_status(after.status);
  if (was_good && !is_good) {
    changes.worse.push_back({&before, &after});
  } else if (!was_good && is_good) {
    changes.better.push_back({&before, &after});
  } else if (before.status != after.status || before.fingerprint != after.fingerprint) {
    changes.other.push_back({&before, &after});
  } else {
    ++changes.same;
  }
}

std::string change_lines(const char* title, const std::vector<CellChange>& changes) {
  if (changes.empty()) return "";
  std::string text = fmt::format("{}\n", title);
  for (std::size_t i = 0; i < std::min(changes.size(), told_changes); ++i) {
    const auto& [before, after] = changes[i];
    text += fmt::format("  {}\n    {} -> {}{}\n", visible(after->id), outcome_name(before->status),
                        outcome_name(after->status),
                        after->reason.empty() ? "" : ": " + visible(after->reason));
  }
  if (changes.size() > told_changes) {
    text += fmt::format("  ... and {} more\n", changes.size() - told_changes);
  }
  return text;
}

std::string name_lines(const char* title, const std::vector<std::string>& names) {
  std::string text = names.empty() ? "" : fmt::format("{}\n", title);
  for (const std::string& name : names) text += fmt::format("  {}\n", visible(name));
  return text;
}

// "no cas succeeded after ... s"; names like n3 stay.
std::string without_figures(const std::string& reason) {
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  std::string text;
  for (std::size_t i = 0; i < reason.size(); ++i) {
    const bool is_in_name = i > 0 && std::isalpha(static_cast<unsigned char>(reason[i - 1])) != 0;
    if (!is_digit(reason[i]) || is_in_name) {
      text += reason[i];
      continue;
    }
    text += "...";
    while (i + 1 < reason.size() &&
           (is_digit(reason[i + 1]) ||
            (reason[i + 1] == '.' && i + 2 < reason.size() && is_digit(reason[i + 2])))) {
      ++i;
    }
  }
  return text;
}

}  // namespace

std::string problem_name(const CellResult& cell) {
  return cell.fingerprint.empty() ? cell.target + ": " + without_figures(cell.reason)
                                  : cell.fingerprint;
}

std::vector<SuiteProblem> problems_of(const SuiteResults& results) {
  std::map<std::string, SuiteProblem> problems;
  for (const CellResult* cell : failing_cells(results)) {
    if (!was_run(*cell)) continue;
    const std::string name = problem_name(*cell);
    SuiteProblem& problem = problems[name];
    problem.name = name;
    problem.status = std::max(problem.status, cell->status);
    problem.cells.push_back(cell);
  }
  std::vector<SuiteProblem> sorted;
  for (auto& [name, problem] : problems) {
    std::stable_sort(problem.cells.begin(), problem.cells.end(),
                     [](const CellResult* a, const CellResult* b) {
                       return std::pair(a->page.empty(), a->story.empty()) <
                              std::pair(b->page.empty(), b->story.empty());
                     });
    sorted.push_back(std::move(problem));
  }
  std::stable_sort(sorted.begin(), sorted.end(), [](const SuiteProblem& a, const SuiteProblem& b) {
    return std::pair(a.status, a.cells.size()) > std::pair(b.status, b.cells.size());
  });
  return sorted;
}

SuiteChanges changes_between(const SuiteResults& before, const SuiteResults& after) {
  SuiteChanges changes;
  const auto old_cells = by_id(before), new_cells = by_id(after);
  for (const auto& [id, cell] : new_cells) {
    const auto old = old_cells.find(id);
    if (old != old_cells.end()) {
      sort_change(*old->second, *cell, changes);
      continue;
    }
    ++changes.added;
    if (!is_passing_status(cell->status)) changes.new_cells.push_back(cell);
  }
  for (const auto& [id, cell] : old_cells) changes.removed += new_cells.contains(id) ? 0u : 1u;
  const std::set<std::string> old_problems = problem_names(before);
  const std::set<std::string> new_problems = problem_names(after);
  std::set_difference(new_problems.begin(), new_problems.end(), old_problems.begin(),
                      old_problems.end(), std::back_inserter(changes.new_problems));
  std::set_difference(old_problems.begin(), old_problems.end(), new_problems.begin(),
                      new_problems.end(), std::back_inserter(changes.gone_problems));
  return changes;
}

bool has_new_anomaly(const SuiteChanges& changes) {
  const auto is_anomaly = [](const CellResult* cell) {
    return cell->status == CellStatus::anomaly;
  };
  const auto is_new_to_all = [&](const CellResult& cell) {
    return std::ranges::find(changes.new_problems, problem_name(cell)) !=
           changes.new_problems.end();
  };
  return std::ranges::any_of(changes.worse, is_anomaly, &CellChange::after) ||
         std::ranges::any_of(changes.new_cells, is_anomaly) ||
         std::ranges::any_of(changes.other, [&](const CellChange& change) {
           return is_anomaly(change.after) &&
                  (change.before->fingerprint.empty() || is_new_to_all(*change.after));
         });
}

std::string describe_suite_changes(const SuiteChanges& changes) {
  std::string text = name_lines("New problems", changes.new_problems) +
                     name_lines("Problems no longer seen", changes.gone_problems) +
                     change_lines("Worse", changes.worse) + change_lines("Better", changes.better) +
                     change_lines("Other changes", changes.other);
  return text + fmt::format("{} cells unchanged, {} new, {} removed\n", changes.same, changes.added,
                            changes.removed);
}

}  // namespace faultrig
