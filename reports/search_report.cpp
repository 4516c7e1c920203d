#include "reports/search_report.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <iterator>
#include <span>
#include <utility>

#include "checkers/history/json.hpp"
#include "checkers/history/shown_text.hpp"
#include "reports/page/frame.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

std::string describe_run(const SearchFinding& finding) {
  std::map<std::string, int> counts;
  for (const FaultRecord& fault : finding.faults) ++counts[fault.kind];
  std::vector<std::string> faults;
  faults.reserve(counts.size());
  for (const auto& [kind, count] : counts) faults.push_back(fmt::format("{} {}", count, kind));
  const std::string origin = faults.empty() ? ""
                             : finding.faults.size() < finding.first_size
                                 ? fmt::format(" (shrunk from {})", finding.first_size)
                             : finding.faults.size() > 1 ? " (not shrunk)"
                                                         : "";
  return fmt::format("{}{}; {}", faults.empty() ? "no faults" : listed(faults), origin,
                     finding.settings);
}

std::string describe_frequency(const SearchFinding& finding, const LiveSearchReport& report) {
  const std::string plan =
      finding.attempts == 0 ? "its plan was not run again"
                            : fmt::format("its plan reproduced it in {} of {}", finding.reproduced,
                                          counted(finding.attempts, "attempt"));
  const std::string stopped =
      finding.stopped_runs == 0
          ? ""
          : fmt::format("; {} more had its symptom and did not wait", finding.stopped_runs);
  return fmt::format("in {} of {}{}; {}", finding.runs,
                     counted(report.valid + report.invalid + report.unknown, "run"), stopped, plan);
}

// "52% load and faults, 31% shrinking, ..."; empty if no time was measured.
std::string describe_times(const LiveSearchReport& report) {
  Duration total{};
  std::multimap<Duration, std::string, std::greater<>> longest_first;
  for (const auto& [purpose, time] : report.times) {
    total += time;
    if (time > Duration{}) longest_first.emplace(time, purpose);
  }
  std::vector<std::string> shares;
  shares.reserve(longest_first.size());
  for (const auto& [time, purpose] : longest_first) {
    const double share = std::chrono::duration<double>(time) / total;
    shares.push_back(fmt::format("{:.0f}% {}", 100 * share, purpose));
  }
  return fmt::to_string(fmt::join(shares, ", "));
}

std::vector<SearchNote> unresolved_notes(const LiveSearchReport& report) {
  std::vector<SearchNote> notes = report.unfinished;
  for (SearchNote& note : notes) note.text += "; stopped before the full wait had passed";
  std::ranges::copy_if(report.unknowns, std::back_inserter(notes), &SearchNote::is_suspicious);
  return notes;
}

std::vector<SearchNote> other_unknowns(const LiveSearchReport& report) {
  std::vector<SearchNote> notes = report.unknowns;
  std::erase_if(notes, [](const SearchNote& note) { return note.is_suspicious; });
  return notes;
}

std::vector<const SearchFinding*> findings_under(const std::string& cause,
                                                 const LiveSearchReport& report) {
  std::vector<const SearchFinding*> found;
  for (const SearchFinding& finding : report.findings) {
    if (finding.cause == cause) found.push_back(&finding);
  }
  return found;
}

std::string search_row(std::string_view title, const std::string& text) {
  constexpr std::size_t indent = 13;
  std::string lines = wrapped(visible_line(text), std::string(indent, ' '));
  return visible(lines.replace(0, indent, fmt::format("  {:<11}", title)));
}

std::string run_link(const std::string& prefix, const std::string& folder) {
  std::string address;
  for (const char c : prefix + folder) {
    const auto byte = static_cast<unsigned char>(c);
    const bool is_plain =
        std::isalnum(byte) != 0 || std::string_view("-._~/").find(c) != address.npos;
    address += is_plain ? std::string(1, c) : fmt::format("%{:02X}", byte);
  }
  return fmt::format("<a href='{}/report.html'>Open the report</a>", address);
}

constexpr const char* timeline_style =
    ".timeline{width:100%;font-size:.9em}.timeline td{padding:.1em .6em .1em 0;border:0}"
    ".timeline td:first-child{white-space:nowrap}.timeline td:last-child{width:45%}"
    ".timeline i{display:block;height:.8em;min-width:3px;background:#8a8f98}"
    ".timeline .failure i{background:#d1242f}.timeline .failure{font-weight:600}";

// One row for each fault, the latest few before the failure, with a bar for the time it was active.
std::string fault_timeline(const SearchFinding& finding) {
  constexpr std::size_t max_rows = 12;
  const Time end = std::max({finding.length, finding.failed_at.value_or(Time{}), Time(1)});
  const auto row = [&](const char* css, Time from, Time to, const std::string& text) {
    return fmt::format(
        "<tr class='{}'><td>{}</td><td>{}</td><td><i style='margin-left:{}%;width:{}%'></i></td>"
        "</tr>\n",
        css, seconds(from), escape_markup(shown(text)), std::min(from, end) * 99 / end,
        (std::min(to, end) - std::min(from, end)) * 99 / end);
  };
  std::vector<std::string> rows;
  for (const FaultRecord& fault : finding.faults) {
    if (fault.started > finding.failed_at.value_or(Time::max())) break;
    rows.push_back(
        row("", fault.started, fault.ended.value_or(end), fault.kind + ": " + fault.detail));
  }
  std::string html;
  if (rows.size() > max_rows) {
    html = fmt::format("<tr><td></td><td>{} earlier</td></tr>\n",
                       counted(rows.size() - max_rows, "fault"));
    rows.erase(rows.begin(), rows.end() - max_rows);
  }
  if (finding.failed_at)
    rows.push_back(row("failure", *finding.failed_at, *finding.failed_at, finding.name));
  if (rows.empty()) return "";
  return fmt::format("<table class='timeline'>{}{}</table>\n", html, fmt::join(rows, ""));
}

std::string explanation_excerpt(const std::string& explanation) {
  constexpr int max_lines = 30;
  std::size_t end = 0;
  for (int line = 0; line < max_lines && end != std::string::npos; ++line) {
    end = explanation.find('\n', end + 1);
  }
  return fmt::format("<pre>{}{}</pre>\n", escape_markup(visible(explanation.substr(0, end))),
                     end == std::string::npos ? "" : "\n...");
}

std::string finding_sections(const LiveSearchReport& report, const std::string& link_prefix) {
  std::string html = report.findings.empty() ? "" : "<h2>Findings</h2>\n";
  int number = 0;
  for (const SearchFinding* finding : findings_under("", report)) {
    html += fmt::format("<section data-entry><h3>{}. {}</h3>\n", ++number,
                        escape_markup(shown(finding->name)));
    if (!finding->explanation.empty()) html += explanation_excerpt(finding->explanation);
    for (const std::string& reason : finding->reasons) {
      if (!finding->explanation.empty()) break;
      html += fmt::format("<p>{}</p>\n", markup_with_code(shown(capital(reason))));
    }
    html += fault_timeline(*finding);
    html +=
        fmt::format("<p>Seen {}. The plan has {}. {}</p>\n{}", describe_frequency(*finding, report),
                    escape_markup(describe_run(*finding)), run_link(link_prefix, finding->folder),
                    command_line(fmt::format("plan{}", number), finding->command));
    for (const SearchFinding* other : findings_under(finding->name, report)) {
      html += fmt::format("<p>Probably of the same cause: <b>{}</b>, in {}. {}</p>\n",
                          escape_markup(shown(other->name)), counted(other->runs, "run"),
                          run_link(link_prefix, other->folder));
    }
    html += "</section>\n";
  }
  return html;
}

std::string unconfirmed_rows(const LiveSearchReport& report) {
  std::string text;
  for (const SearchUnconfirmed& finding : report.unconfirmed) {
    text +=
        fmt::format("\nUnconfirmed: {} ({})\n", shown(finding.name), counted(finding.runs, "run"));
    text += search_row("why", finding.reason);
    text += fmt::format("  {:<11}{}\n", "run", visible_line(report.folder + "/" + finding.folder));
  }
  return text;
}

std::string unconfirmed_section(const LiveSearchReport& report, const std::string& link_prefix) {
  if (report.unconfirmed.empty()) return "";
  std::string html =
      "<h2>Unconfirmed findings</h2>\n<p>Control runs could not rule out that faultrig or the "
      "setup caused these. Their own reports were written before the control runs.</p>\n";
  for (const SearchUnconfirmed& finding : report.unconfirmed) {
    html += fmt::format("<p><b>{}</b>, in {}: {}. {}</p>\n", escape_markup(shown(finding.name)),
                        counted(finding.runs, "run"), escape_markup(visible_line(finding.reason)),
                        run_link(link_prefix, finding.folder));
  }
  return html;
}

std::string note_rows(const char* title, const std::vector<SearchNote>& notes,
                      std::size_t max_rows = 4, std::size_t max_length = 200) {
  std::string text;
  for (const SearchNote& note : std::span(notes).first(std::min(notes.size(), max_rows))) {
    text += search_row(std::exchange(title, ""), fmt::format("{}: {}", counted(note.runs, "run"),
                                                             shown(note.text, max_length)));
  }
  if (notes.size() <= max_rows) return text;
  return text + search_row("", fmt::format("{} more in the report", notes.size() - max_rows));
}

std::string note_section(const char* title, const std::vector<SearchNote>& notes,
                         const std::string& link_prefix) {
  std::string html = notes.empty() ? "" : fmt::format("<h2>{}</h2>\n", title);
  for (const SearchNote& note : notes) {
    html += fmt::format("<p><b>{}</b> like this: {} {}</p>\n", counted(note.runs, "run"),
                        markup_with_code(shown(note.text)),
                        note.folder.empty() ? "" : run_link(link_prefix, note.folder));
  }
  return html;
}

std::string traceback_rows(const std::vector<SearchTraceback>& tracebacks) {
  constexpr std::size_t max_rows = 10;
  std::vector<SearchNote> notes;
  notes.reserve(tracebacks.size());
  for (const SearchTraceback& traceback : tracebacks) {
    const std::string place = traceback.stack.empty() ? "" : ", at " + traceback.stack.front();
    notes.push_back({traceback.runs, traceback.message + place, traceback.folder});
  }
  return note_rows("tracebacks", notes, max_rows);
}

std::string traceback_sections(const LiveSearchReport& report, const std::string& link_prefix) {
  if (report.tracebacks.empty()) return "";
  std::string html =
      "<h2>Tracebacks</h2>\n<p>Nodes logged these and kept running. Likely programming errors come "
      "first, and then the rarest.</p>\n";
  for (const SearchTraceback& traceback : report.tracebacks) {
    std::string lines = shown(traceback.message);
    for (const std::string& frame : traceback.stack) lines += "\n    at " + shown(frame);
    html += fmt::format("<p><b>{}</b>, first on {}. {}</p>\n<pre>{}</pre>\n",
                        counted(traceback.runs, "run"), escape_markup(shown(traceback.node)),
                        traceback.folder.empty() ? "" : run_link(link_prefix, traceback.folder),
                        escape_markup(lines));
  }
  return html;
}

Value text_values(const std::vector<std::string>& texts) {
  return Value(Value::List(texts.begin(), texts.end()));
}

Value note_values(const std::vector<SearchNote>& notes, const char* text_field) {
  Value::List values;
  for (const SearchNote& note : notes) {
    values.push_back(
        Value::map({{text_field, note.text}, {"runs", note.runs}, {"folder", note.folder}}));
  }
  return Value(std::move(values));
}

}  // namespace

std::string search_counts(const LiveSearchReport& report) {
  return fmt::format(
      "{}: {} valid, {} invalid, {} unknown; {}{}",
      counted(report.valid + report.invalid + report.unknown, "run"), report.valid, report.invalid,
      report.unknown, counted(findings_under("", report).size(), "distinct finding"),
      report.unconfirmed.empty() ? "" : fmt::format(", {} unconfirmed", report.unconfirmed.size()));
}

std::string search_text(const LiveSearchReport& report) {
  std::string text;
  int number = 0;
  for (const SearchFinding* finding : findings_under("", report)) {
    text += fmt::format("\n{}. {} ({})\n", ++number, shown(finding->name),
                        counted(finding->runs, "run"));
    if (!finding->reasons.empty()) text += search_row("why", shown(finding->reasons.front()));
    const char* title = "with it";
    for (const SearchFinding* other : findings_under(finding->name, report)) {
      text += search_row(std::exchange(title, ""),
                         fmt::format("{} ({})", shown(other->name), counted(other->runs, "run")));
    }
    text += search_row("smallest", describe_run(*finding));
    text += search_row("seen", describe_frequency(*finding, report));
    text += fmt::format("  {:<11}{}\n", "reproduce", visible_line(finding->command));
  }
  text += unconfirmed_rows(report) + "\n";
  text += note_rows("unresolved", unresolved_notes(report), 10, 500);
  if (!report.clocks.empty()) text += search_row("clocks", shown(report.clocks, 400));
  if (const std::string times = describe_times(report); !times.empty()) {
    text += search_row("time", times);
  }
  text += traceback_rows(report.tracebacks) + note_rows("log errors", report.error_lines);
  text += note_rows("warnings", report.warnings) + note_rows("unknown", other_unknowns(report));
  const char* title = "not tried";
  for (const auto& [reason, names] : report.not_exercised) {
    text += search_row(std::exchange(title, ""), fmt::format("{}: {}", listed(names), reason));
  }
  return text + fmt::format("  {:<11}{}/index.html\n", "report", visible_line(report.folder));
}

std::string search_page(const LiveSearchReport& report, const std::string& link_prefix) {
  std::string body =
      finding_sections(report, link_prefix) + unconfirmed_section(report, link_prefix) +
      note_section("Unresolved", unresolved_notes(report), link_prefix) +
      traceback_sections(report, link_prefix) +
      note_section("Errors that were logged only under faults", report.error_lines, link_prefix);
  if (const std::string times = describe_times(report); !times.empty()) {
    body += fmt::format("<h2>Where the time went</h2>\n<p>{}.</p>\n", times);
  }
  if (!report.clocks.empty()) {
    body += fmt::format("<h2>Clocks</h2>\n<p>{}.</p>\n",
                        markup_with_code(shown(capital(report.clocks), 400)));
  }
  if (!report.not_exercised.empty()) body += "<h2>Never exercised</h2>\n";
  for (const auto& [reason, names] : report.not_exercised) {
    body += fmt::format("<p><b>{}</b>: {}</p>\n", escape_markup(listed(names)),
                        markup_with_code(reason));
  }
  body += note_section("Warnings", report.warnings, link_prefix);
  body += note_section("Runs without a verdict", other_unknowns(report), link_prefix);
  body +=
      "<h2>Faults</h2>\n<div class='scroll'><table><tr><th>kind</th><th>injected</th>"
      "<th>took effect</th></tr>\n";
  for (const auto& [kind, count] : report.faults) {
    body += fmt::format("<tr><td>{}</td><td>{}</td><td>{}</td></tr>\n", escape_markup(kind),
                        count.injected, count.effective);
  }
  const std::string title = "Search of " + report.target;
  return list_page(title, timeline_style,
                   page_banner(to_string(report.validity), verdict_word(report.validity),
                               search_counts(report), title),
                   body + "</table></div>\n");
}

std::string search_json(const LiveSearchReport& report) {
  Value::List findings;
  for (const SearchFinding& finding : report.findings) {
    findings.push_back(Value::map({{"check", finding.check},
                                   {"name", finding.name},
                                   {"runs", finding.runs},
                                   {"reasons", text_values(finding.reasons)},
                                   {"folder", finding.folder},
                                   {"faults", finding.faults.size()},
                                   {"attempts", finding.attempts},
                                   {"reproduced", finding.reproduced},
                                   {"command", finding.command},
                                   {"stopped_runs", finding.stopped_runs},
                                   {"listed_under", finding.cause}}));
  }
  Value::List unconfirmed;
  for (const SearchUnconfirmed& finding : report.unconfirmed) {
    unconfirmed.push_back(Value::map({{"name", finding.name},
                                      {"runs", finding.runs},
                                      {"reason", finding.reason},
                                      {"folder", finding.folder}}));
  }
  Value::List tracebacks;
  for (const SearchTraceback& traceback : report.tracebacks) {
    tracebacks.push_back(Value::map({{"message", traceback.message},
                                     {"stack", text_values(traceback.stack)},
                                     {"node", traceback.node},
                                     {"runs", traceback.runs},
                                     {"programming_error", traceback.is_programming_error},
                                     {"folder", traceback.folder}}));
  }
  Value::Map times;
  for (const auto& [purpose, time] : report.times) {
    times.emplace_back(purpose, time / std::chrono::milliseconds(1));
  }
  Value::Map not_exercised;
  for (const auto* by_reason : {&report.not_exercised, &report.unsupported}) {
    for (const auto& [reason, names] : *by_reason) {
      for (const std::string& name : names) not_exercised.emplace_back(name, reason);
    }
  }
  return to_json(Value::map({{"format", 1},
                             {"validity", to_string(report.validity)},
                             {"valid", report.valid},
                             {"invalid", report.invalid},
                             {"unknown", report.unknown},
                             {"attempts", report.attempts},
                             {"clocks", report.clocks},
                             {"findings", Value(std::move(findings))},
                             {"unconfirmed", Value(std::move(unconfirmed))},
                             {"unknown_causes", note_values(report.unknowns, "reason")},
                             {"unresolved", note_values(unresolved_notes(report), "reason")},
                             {"error_lines", note_values(report.error_lines, "line")},
                             {"time_ms", Value(std::move(times))},
                             {"tracebacks", Value(std::move(tracebacks))},
                             {"not_exercised", Value(std::move(not_exercised))}})) +
         "\n";
}

}  // namespace faultrig
