#include "reports/suite_markdown.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/history/shown_text.hpp"

namespace faultrig {
namespace {

constexpr std::size_t most_annotations = 5;
constexpr std::size_t named_cells = 10;

// Text in a table or a sentence: nothing in it is markup.
std::string plain(std::string_view text) {
  std::string out;
  for (const char c : visible(text)) {
    if (std::string_view("\\`*_[]<>|#&~").find(c) != std::string_view::npos) out += '\\';
    out += c == '\n' ? ' ' : c;
  }
  return out;
}

// A fence that is longer than any in the text.
std::string fenced(const std::string& text) {
  std::size_t longest = 0, run = 0;
  for (const char c : text) {
    run = c == '`' ? run + 1 : 0;
    longest = std::max(longest, run);
  }
  const std::string fence(std::max<std::size_t>(3, longest + 1), '`');
  return fence + "\n" + visible(text) + (text.ends_with('\n') ? "" : "\n") + fence + "\n";
}

std::string problem_head(const SuiteProblem& problem, const SuiteChanges* changes) {
  const bool is_new =
      changes != nullptr &&
      std::count(changes->new_problems.begin(), changes->new_problems.end(), problem.name) > 0;
  std::string text =
      fmt::format("\n**{}**{}: {}, in {} cell{}\n\n", plain(outcome_name(problem.standing)),
                  is_new ? " (new)" : "", plain(problem.name), problem.cells.size(),
                  problem.cells.size() == 1 ? "" : "s");
  for (std::size_t i = 0; i < std::min(named_cells, problem.cells.size()); ++i) {
    text += fmt::format("- {}\n", plain(problem.cells[i]->id));
  }
  if (problem.cells.size() > named_cells) {
    text += fmt::format("- and {} more\n", problem.cells.size() - named_cells);
  }
  return text;
}

std::string problem_story(const SuiteProblem& problem) {
  const CellResult& cell = *problem.cells.front();
  if (cell.story.empty()) return "";
  return fmt::format("\n<details><summary>{}</summary>\n\n{}\n</details>\n",
                     plain(cell.headline.empty() ? cell.reason : cell.headline),
                     fenced(cell.story));
}

std::string escaped(std::string_view text, std::string_view also) {
  std::string out;
  for (const char c : text) {
    const bool is_special = c == '%' || c == '\r' || c == '\n' || also.find(c) != also.npos;
    out += is_special ? fmt::format("%{:02X}", static_cast<unsigned char>(c)) : std::string(1, c);
  }
  return out;
}

}  // namespace

std::string suite_markdown(const SuiteResults& results, const SuiteChanges* changes,
                           std::size_t longest) {
  constexpr std::string_view end = "\nSee suite.json for the rest.\n";
  std::string text = fmt::format(
      "### faultrig {}{}: {}\n\n{} of {} cells, {:.0f} s, faultrig {}\n", plain(results.suite),
      results.profile.empty() ? "" : " " + plain(results.profile), outcome_name(results),
      counts_in_words(results), results.cells_in_suite, results.seconds, plain(results.version));
  const auto add = [&](const std::string& part) {
    const bool fits = text.size() + part.size() + end.size() <= longest;
    if (fits) text += part;
    return fits;
  };
  bool is_whole = true;
  if (changes != nullptr) {
    is_whole = add(
        fmt::format("\nSince the baseline: cells worse: {}, better: {}; new problems: {}\n",
                    changes->worse.size(), changes->better.size(), changes->new_problems.size()));
  }
  for (const SuiteProblem& problem : problems_of(results)) {
    if (!add(problem_head(problem, changes))) {
      is_whole = false;
      break;
    }
    is_whole = add(problem_story(problem)) && is_whole;
  }
  return is_whole ? text : text + std::string(end);
}

std::string github_annotations(const SuiteResults& results) {
  std::string text;
  std::size_t told = 0;
  for (const SuiteProblem& problem : problems_of(results)) {
    if (told++ == most_annotations) break;
    const CellResult& cell = *problem.cells.front();
    const char* kind = is_forgiven(problem.standing, results.gate) ? "notice" : "error";
    text += fmt::format("::{} title={}::{} ({})\n", kind, escaped(visible(problem.name), ":,"),
                        escaped(visible(cell.reason), ""), escaped(visible(cell.id), ""));
  }
  return text;
}

}  // namespace faultrig
