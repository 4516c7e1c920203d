#include "reports/suite/html.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <map>
#include <set>

#include "reports/page/frame.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr std::size_t max_squares = 40;  // of cells that passed, in one place of the matrix
constexpr std::size_t told_problems = 200;
constexpr std::size_t linked_cells = 20;
constexpr std::size_t told_cells = 2'000;  // of larger suites only the runs that were kept

// Squares tell by their signs what colours tell as well.
constexpr std::string_view suite_style = R"css(
.cells i,.cells a{display:inline-block;width:13px;height:13px;margin:1px;border-radius:2px;
background:var(--soft);color:var(--paper);font:700 11px/13px system-ui,sans-serif;
text-align:center;text-decoration:none;vertical-align:middle}
.cells td{min-width:60px}.cells th{font-weight:500}
.cells .p,.cells .x{background:var(--valid)}.cells .x{opacity:.75}.cells .x::before{content:'!'}
.cells .a,.cells .c{background:var(--invalid)}.cells .a::before{content:'\00d7'}
.cells .c::before{content:'\2020'}
.cells .u,.cells .t,.cells .m,.cells .e{background:var(--unknown)}.cells .u::before{content:'?'}
.cells .t::before,.cells .m::before{content:'-'}.cells .e::before{content:'e'}
.cells .q::before{content:'q'}.cells .n{background:none;border:1px solid var(--soft)}
.legend{color:var(--soft);font-size:13px}
.told{list-style:none;padding:0;font-size:14px}.told li:not(:target){display:none}
)css";

// The class of a square, a letter.
char letter_of(CellStatus standing) {
  constexpr std::string_view letters = "pxqnutmeca";
  return letters.at(static_cast<std::size_t>(standing));
}

// "invalid", "valid", "unknown": how the page's head looks.
std::string_view css_of_suite(const SuiteResults& results) {
  return results.exit_code == 0 ? "valid" : results.exit_code == 1 ? "invalid" : "unknown";
}

std::string_view css_of_standing(CellStatus standing) {
  const bool is_bad = standing == CellStatus::anomaly || standing == CellStatus::crashed;
  return is_bad ? "bad" : is_passing_status(standing) ? "good" : "odd";
}

std::string in_capitals(std::string_view words) {
  std::string text(words);
  std::ranges::transform(text, text.begin(),
                         [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
  return text;
}

// A path of ours below the suite's folder, as a link has it.
std::string link_to(const CellResult& cell) {
  std::string path;
  for (const char c : cell.page) path += c == '%' ? "%25" : c == '#' ? "%23" : std::string(1, c);
  return escape_markup(path);
}

// A square leads to the page of its run, else to a line below the matrix, else nowhere.
class Squares {
 public:
  explicit Squares(const std::vector<CellResult>& all) : all_(all) {}

  // All cells of one row and column.
  std::string of(const std::vector<const CellResult*>& cells) {
    std::size_t passed = 0;
    std::string text;
    for (const CellResult* cell : cells) {
      const bool is_plain = cell->status == CellStatus::passed && cell->page.empty();
      if (is_plain && cells.size() > max_squares) {
        ++passed;
      } else {
        text += square(*cell);
      }
    }
    return passed == 0 ? text : fmt::format("{} valid {}", passed, text);
  }
  // What squares without a page lead to; seen only by who follows one.
  std::string lines() const { return "<ul class='told'>\n" + lines_ + "</ul>\n"; }

 private:
  std::string square(const CellResult& cell) {
    const char letter = letter_of(cell.status);
    const bool is_told = all_.size() <= told_cells;
    if (cell.status == CellStatus::passed && cell.page.empty() && !is_told)
      return "<i class=p></i>";
    const std::string title = escape_markup(
        fmt::format("seed {}: {} {}", cell.seed, outcome_name(cell.status), cell.reason));
    if (!cell.page.empty()) {
      return fmt::format("<a class={} title=\"{}\" href=\"{}\"></a>", letter, title, link_to(cell));
    }
    if (!is_told) return fmt::format("<i class={} title=\"{}\"></i>", letter, title);
    const auto number = &cell - all_.data();
    lines_ += fmt::format(
        "<li id=cell{}>{}: {}{}{}</li>\n", number, escape_markup(cell.id),
        outcome_name(cell.status), cell.reason.empty() ? "" : ", " + escape_markup(cell.reason),
        cell.repeat_with.empty() ? "" : "<pre>" + escape_markup(cell.repeat_with) + "</pre>");
    return fmt::format("<a class={} title=\"{}\" href=\"#cell{}\"></a>", letter, title, number);
  }

  const std::vector<CellResult>& all_;
  std::string lines_;
};

std::string matrix(const SuiteResults& results) {
  std::map<std::string, std::map<std::string, std::vector<const CellResult*>>> rows;
  std::set<std::string> columns;
  for (const CellResult& cell : results.cells) {
    std::string row = cell.target;
    for (const std::string* part : {&cell.workload, &cell.backend, &cell.options}) {
      if (!part->empty()) row += " · " + *part;
    }
    const std::string column = cell.faults.empty() ? "default faults" : cell.faults;
    columns.insert(column);
    rows[row][column].push_back(&cell);
  }
  std::string text =
      "<h2>Cells</h2>\n"
      "<p class='legend'>Each square is one cell. Plain green: valid; &times; invalid; ? unknown; "
      "e error (setup or environment); empty: skipped; ! the expected anomaly was found; - too "
      "little was tested, or the expected anomaly was not found; &dagger; crashed without a "
      "verdict; q quarantined. Click a square to see its report or the command that reproduces "
      "it.</p>\n"
      "<div class='scroll'><table class='cells'><thead><tr><th>target</th>";
  for (const std::string& column : columns) text += "<th>" + escape_markup(column) + "</th>";
  text += "</tr></thead><tbody>\n";
  Squares squares(results.cells);
  for (auto& [row, cells] : rows) {
    text += "<tr data-entry><th scope='row'>" + escape_markup(row) + "</th>";
    for (const std::string& column : columns) text += "<td>" + squares.of(cells[column]) + "</td>";
    text += "</tr>\n";
  }
  return text + "</tbody></table></div>\n" + squares.lines();
}

std::string problem(const SuiteProblem& one, const SuiteChanges* changes, std::size_t number) {
  const bool is_new = changes != nullptr && std::count(changes->new_problems.begin(),
                                                       changes->new_problems.end(), one.name) > 0;
  const CellResult& first = *one.cells.front();
  std::string text =
      fmt::format("<section data-entry><h3><span class='{}'>{}</span> {}{}</h3>\n<p>{} cell{}: ",
                  css_of_standing(one.status), outcome_name(one.status), escape_markup(one.name),
                  is_new ? " <span class='bad'>new since the baseline</span>" : "",
                  one.cells.size(), one.cells.size() == 1 ? "" : "s");
  for (std::size_t i = 0; i < std::min(linked_cells, one.cells.size()); ++i) {
    const CellResult& cell = *one.cells[i];
    const std::string id = escape_markup(cell.id);
    text += i == 0 ? "" : ", ";
    text += cell.page.empty() ? id : fmt::format("<a href=\"{}\">{}</a>", link_to(cell), id);
  }
  if (one.cells.size() > linked_cells) {
    text += fmt::format(" and {} more", one.cells.size() - linked_cells);
  }
  text += "</p>\n";
  if (!first.story.empty()) {
    text += fmt::format("<details><summary>{}</summary><pre>{}</pre></details>\n",
                        escape_markup(first.reason), escape_markup(first.story));
  } else {
    text += fmt::format("<p>{}</p>\n", escape_markup(first.reason));
  }
  if (!first.repeat_with.empty()) {
    text += command_line(fmt::format("repeat{}", number), first.repeat_with);
  }
  return text + "</section>\n";
}

std::string since_baseline(const SuiteChanges* changes) {
  if (changes == nullptr) return "";
  std::string text = fmt::format(
      "<h2>Since the baseline</h2><p>{} cells worse, {} better, {} unchanged; {} new, {} "
      "removed.</p>\n",
      changes->worse.size(), changes->better.size(), changes->same, changes->added,
      changes->removed);
  for (const std::string& name : changes->gone_problems) {
    text += fmt::format("<p>No longer seen: {}</p>\n", escape_markup(name));
  }
  return text;
}

}  // namespace

std::string suite_html(const SuiteResults& results, const SuiteChanges* changes) {
  const std::string name =
      results.profile.empty() ? results.suite : results.suite + " " + results.profile;
  const std::string banner =
      page_banner(css_of_suite(results), in_capitals(outcome_name(results)),
                  name + ": " + describe_cell_counts(results),
                  fmt::format("{} of {} cells, {:.0f} s, {}, faultrig {}", results.cells.size(),
                              results.cells_in_suite, results.seconds,
                              minute_of(results.started_at), results.version));
  std::string text = since_baseline(changes);
  const std::vector<SuiteProblem> problems = problems_of(results);
  if (!problems.empty()) text += "<h2>Problems</h2>\n";
  for (std::size_t i = 0; i < std::min(told_problems, problems.size()); ++i) {
    text += problem(problems[i], changes, i);
  }
  if (problems.size() > told_problems) {
    text += fmt::format("<p>... and {} more</p>\n", problems.size() - told_problems);
  }
  text += matrix(results);
  if (!results.skipped.empty()) text += "<h2>Skipped</h2><ul>\n";
  for (const auto& [id, reason] : results.skipped) {
    text += fmt::format("<li>{}: {}</li>\n", escape_markup(id), escape_markup(reason));
  }
  if (!results.skipped.empty()) text += "</ul>\n";
  return list_page(name, suite_style, banner, text);
}

}  // namespace faultrig
