#include "reports/page/runs_page.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <set>

#include "checkers/history/shown_text.hpp"
#include "checkers/strings.hpp"
#include "reports/page/frame.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr std::size_t runs_a_page = 100;
constexpr std::size_t longest_told = 300;

constexpr std::string_view runs_style = R"css(
h1.list{font-size:26px;margin:14px 0 2px}form{margin:0}
.search{display:flex;flex-wrap:wrap;gap:8px;margin:12px 0}
.search input[type=search]{flex:1 1 220px}
.search input[type=search],.search select{font:inherit;padding:6px 9px;border:1px solid var(--edge);
border-radius:6px;background:var(--card);color:var(--ink)}
td.state{font-weight:700;white-space:nowrap}
td.state.valid{color:var(--valid)}td.state.invalid{color:var(--invalid)}
td.state{color:var(--unknown)}
tr.differs td,tr.differs th{background:var(--lit);color:var(--ink)}tbody th{border:0}
main a{color:var(--focus)}.runs td{white-space:nowrap}
.runs td:nth-child(4){white-space:normal;overflow-wrap:anywhere;min-width:160px}
fieldset{border:0;margin:0;padding:0;white-space:nowrap}
fieldset label{margin-right:6px;color:var(--soft)}
@media(max-width:640px){.runs .wide,.runs td:first-child,.runs th:first-child{display:none}
.scroll table.runs{min-width:0}.runs td:nth-child(2){white-space:normal;overflow-wrap:anywhere;
min-width:90px}}
)css";

std::string text(std::string_view words) { return escape_markup(shown(words, longest_told)); }

// What may run in it is said by the server.
std::string head(std::string_view title) { return page_head(title, runs_style, ""); }
constexpr std::string_view foot = "</main></body></html>\n";

// Everything that a search may look for.
std::string all_words(const RunSummary& run) {
  std::string all = fmt::format("{} {} {} {} {} {} seed {} {} {}", run.folder, run.state,
                                run.headline, run.target, run.workload, run.backend, run.seed,
                                run.started_at, fmt::join(run.bugs, " "));
  for (const auto& [kind, count] : run.faults) all += " " + kind;
  for (const auto& [checker, verdict] : run.checks) all += " " + checker;
  return strings::lower_case(all);
}

bool has_all(const std::string& all, const std::string& wanted) {
  const std::string words = strings::lower_case(wanted);
  return std::ranges::all_of(strings::words(words, " "),
                             [&](std::string_view word) { return strings::contains(all, word); });
}

std::string choice(std::string_view name, std::string_view any, const std::set<std::string>& values,
                   const std::string& chosen) {
  std::string options = fmt::format("<option value=''>{}</option>", any);
  for (const std::string& value : values) {
    options += fmt::format("<option{}>{}</option>", value == chosen ? " selected" : "",
                           escape_markup(value));
  }
  return fmt::format("<select name='{0}' aria-label='{0}'>{1}</select>", name, options);
}

// "raft_kv, raft-double-vote"
std::string system_of(const RunSummary& run) {
  std::string words = run.target;
  for (const std::string& bug : run.bugs) words += (words.empty() ? "" : ", ") + bug;
  return words;
}

std::string row_of(const RunSummary& run) {
  const std::string name = escape_markup(run.folder);
  return fmt::format(
      "<tr><td><fieldset><label>A<input type='radio' name='a' value='{0}' title='compare this' "
      "aria-label='compare {0}'></label><label>B<input type='radio' name='b' value='{0}' "
      "title='with this' aria-label='with {0}'></label></fieldset></td>"
      "<td><a href='/run/{0}/'>{0}</a></td><td class='state {1}'>{1}</td><td>{2}</td>"
      "<td class='wide'>{3}</td><td class='wide number'>{4}</td><td class='wide'>{5}</td>"
      "<td class='wide'>{6}</td><td class='wide number'>{7}</td></tr>\n",
      name, escape_markup(run.state), text(run.headline), text(system_of(run)), text(run.seed),
      text(run.workload), text(run.started_at),
      run.seconds > 0 ? fmt::format("{:.1f} s", run.seconds) : "");
}

using Rows = std::vector<std::pair<std::string, std::pair<std::string, std::string>>>;

template <typename Map>
void add_rows(Rows& rows, std::string_view what, const Map& a, const Map& b,
              const std::string& none) {
  std::set<std::string> names;
  for (const Map* map : {&a, &b}) {
    for (const auto& entry : *map) names.insert(entry.first);
  }
  const auto told = [&](const Map& map, const std::string& name) {
    for (const auto& [key, value] : map) {
      if (key == name) return fmt::format("{}", value);
    }
    return none;
  };
  for (const std::string& name : names) {
    rows.push_back({fmt::format("{} {}", what, name), {told(a, name), told(b, name)}});
  }
}

}  // namespace

std::string runs_page(const std::vector<RunSummary>& runs, const RunFilter& filter,
                      const std::string& folder) {
  std::set<std::string> states, targets;
  std::vector<const RunSummary*> wanted;
  for (const RunSummary& run : runs) {
    states.insert(run.state);
    if (!run.target.empty()) targets.insert(run.target);
    const bool is_in = (filter.state.empty() || run.state == filter.state) &&
                       (filter.target.empty() || run.target == filter.target) &&
                       has_all(all_words(run), filter.search_terms);
    if (is_in) wanted.push_back(&run);
  }
  std::string page = head("Runs");
  page += fmt::format("<h1 class='list'>Runs</h1><p>{} of {} in {}</p>\n", wanted.size(),
                      runs.size(), text(folder));
  page += fmt::format(
      "<form class='search' role='search'><input type='search' name='q' value='{}' "
      "aria-label='search' placeholder='search: stale read, partition, seed 7 ...'>{}{}"
      "<button>search</button></form>\n",
      escape_markup(filter.search_terms), choice("state", "any verdict", states, filter.state),
      choice("target", "any target", targets, filter.target));
  const std::size_t pages = (wanted.size() + runs_a_page - 1) / runs_a_page;
  const std::size_t first = std::min(filter.page, pages > 0 ? pages - 1 : 0) * runs_a_page;
  page +=
      "<form action='/compare'><div class='scroll'><table "
      "class='runs'><thead><tr><th><button>compare</button></th><th>run</th><th>verdict</"
      "th><th>finding</th><th class='wide'>system</th><th class='wide number'>seed</th><th "
      "class='wide'>workload</th><th class='wide'>when</th><th class='wide "
      "number'>length</th></tr></thead><tbody>\n";
  for (std::size_t i = first; i < std::min(wanted.size(), first + runs_a_page); ++i) {
    page += row_of(*wanted[i]);
  }
  page += "</tbody></table></div></form>\n";
  if (wanted.empty()) page += "<p>No runs match this search.</p>";
  if (pages > 1) {
    page += fmt::format(
        "<form class='search'><input type='hidden' name='q' value='{}'><input type='hidden' "
        "name='state' value='{}'><input type='hidden' name='target' value='{}'>page",
        escape_markup(filter.search_terms), escape_markup(filter.state),
        escape_markup(filter.target));
    for (std::size_t i = 0; i < pages; ++i) {
      page += fmt::format("<button name='page' value='{}'{}>{}</button>", i,
                          i * runs_a_page == first ? " disabled" : "", i + 1);
    }
    page += "</form>";
  }
  return page.append(foot);
}

std::string comparison_page(const RunSummary& a, const RunSummary& b) {
  const auto length = [](double seconds) { return fmt::format("{:.1f} s", seconds); };
  Rows rows = {
      {"verdict", {a.state, b.state}},
      {"finding", {a.headline, b.headline}},
      {"planted bugs",
       {fmt::format("{}", fmt::join(a.bugs, ", ")), fmt::format("{}", fmt::join(b.bugs, ", "))}},
      {"started", {a.started_at, b.started_at}},
      {"length", {length(a.seconds), length(b.seconds)}},
      {"faultrig", {a.version, b.version}}};
  add_rows(rows, "check", a.checks, b.checks, "not run");
  add_rows(rows, "operations", a.operations, b.operations, "none");
  add_rows(rows, "faults", a.faults, b.faults, "0");
  add_rows(rows, "plan", a.plan, b.plan, "not recorded");
  std::ranges::stable_partition(
      rows, [](const auto& row) { return row.second.first != row.second.second; });
  std::string page = head(fmt::format("{} and {}", a.folder, b.folder));
  page += fmt::format(
      "<h1 class='list'>Two runs</h1><p><a href='/'>all runs</a></p>\n<div class='scroll'><table>"
      "<thead><tr><th></th><th><a href='/run/{0}/'>{0}</a></th><th><a href='/run/{1}/'>{1}</a></th>"
      "</tr></thead><tbody>\n",
      escape_markup(a.folder), escape_markup(b.folder));
  for (const auto& [name, values] : rows) {
    page += fmt::format("<tr{}><th scope='row'>{}{}</th><td>{}</td><td>{}</td></tr>\n",
                        values.first != values.second ? " class='differs'" : "",
                        values.first != values.second ? "&ne; " : "", text(name),
                        text(values.first), text(values.second));
  }
  page += "</tbody></table></div>\n";
  for (const RunSummary* run : {&a, &b}) {
    if (!run->repeat_with.empty()) page += "<pre>" + text(run->repeat_with) + "</pre>\n";
  }
  return page.append(foot);
}

std::string waiting_page(const std::string& title, const std::string& words) {
  std::string page = head(title);
  page.insert(page.find("<title>"), "<meta http-equiv='refresh' content='1'>\n");
  page += fmt::format("<h1 class='list'>{}</h1><p>{}</p>", text(title), text(words));
  return page.append(foot);
}

std::string message_page(const std::string& title, const std::string& words) {
  return head(title) +
         fmt::format("<h1 class='list'>{}</h1><p>{}</p><p><a href='/'>all runs</a></p>",
                     text(title), text(words)) +
         std::string(foot);
}

}  // namespace faultrig
