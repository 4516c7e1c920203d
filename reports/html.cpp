#include "reports/html.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "checkers/built_in_checks.hpp"
#include "checkers/history/http_headers.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/transactions/transaction_checker.hpp"
#include "reports/chart.hpp"
#include "reports/fault_activity.hpp"
#include "reports/hours.hpp"
#include "reports/page/frame.hpp"
#include "reports/page/payload.hpp"
#include "reports/page/story_card.hpp"
#include "reports/story/crash_story.hpp"
#include "reports/story/story.hpp"
#include "reports/text.hpp"
#include "reports/web/styles.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr std::size_t longest_line = 2000;  // of a log, a reason or an error
constexpr std::size_t longest_sign = 160;

// What broke, and when.
std::string lead_words(const Report& report, const Story& told) {
  if (report.is_running) return "The run is still in progress. It will be checked when it ends.";
  if (!report.not_read.empty()) return "Not checked. " + report.not_read;
  if (report.validity == Validity::unknown) return "Not decided. " + told.lead;
  const std::string when = told.chapters.empty() ? "" : told.chapters.front().when;
  return told.lead + (when.empty() ? "" : ", " + when);
}

std::string banner(const Report& report, const Story& told) {
  const std::string css(to_string(report.validity));
  std::string text =
      fmt::format("<header class='{0}'><h1 class='{0}'>{1}</h1><div>\n<p class='lead'>{2}</p>\n",
                  css, report.is_running ? "RUNNING" : verdict_word(report.validity),
                  escape_markup(lead_words(report, told)));
  if (!told.caveat.empty() && !report.is_running) {
    text += "<p class='sign'>" + escape_markup(told.caveat) + "</p>\n";
  }
  const BrokenInvariant* sign = first_sign(report);
  if (sign != nullptr && !told.chapters.empty() &&
      told.chapters.front().checker != checks::invariants) {
    text += fmt::format("<p class='sign'>{} the nodes, at {}: {}</p>\n",
                        words_for_sign(*sign, told.chapters.front()), seconds(sign->at),
                        escape_markup(shown(without_asides(sign->what), longest_sign)));
  }
  if (report.record != nullptr) {
    const std::string minute = minute_of(report.record->started_at);  // not known while it runs
    text += fmt::format("<p class='details'>{} &middot; {}{}</p>\n",
                        escape_markup(experiment_words(*report.record)),
                        escape_markup(report.record->folder),
                        minute.empty() ? "" : " &middot; " + escape_markup(minute));
    // Without this the gap in the timeline looks like an outage.
    if (const auto& dropped = report.record->dropped) {
      text += fmt::format("<p class='details'>{}</p>\n", dropped_words(*dropped));
    }
  } else if (!report.source.empty()) {
    text += "<p>" + escape_markup(shown(report.source)) + "</p>\n";
  }
  return text + "</div></header>\n";
}

// What is missing is said before anybody draws conclusions.
std::string notes_part(const Report& report) {
  constexpr std::size_t most = 5;
  std::string text;
  for (std::size_t i = 0; i < std::min(most, report.notes.size()); ++i) {
    text += fmt::format("<p class='missing' role='note'>{}</p>\n",
                        escape_markup(capital(shown(report.notes[i], longest_line))));
  }
  if (report.notes.size() <= most) return text;
  return text + fmt::format("<p class='missing' role='note'>... and {} more like these.</p>\n",
                            report.notes.size() - most);
}

// The same once more in full, for narrow screens and for bug reports.
std::string footer(const Report& report) {
  if (report.record == nullptr || report.is_running) return "";
  return fmt::format("<footer>{}. Run folder {}, started at {}, faultrig {}.</footer>\n",
                     escape_markup(experiment_words(*report.record)),
                     escape_markup(report.record->folder), escape_markup(report.record->started_at),
                     escape_markup(report.record->version));
}

std::string story_part(const Report& report, const Story& told) {
  const std::vector<Chapter>& chapters = told.chapters;
  if (report.is_running) return "";
  if (report.validity == Validity::valid || chapters.empty()) {
    const std::string parts = repeat_part(report) + open_questions_part(report);
    return parts.empty() ? "" : "<section class='story'>" + parts + "</section>\n";
  }
  std::string text;
  for (const Chapter& each : chapters) text += story_card(report, each, &each == &chapters.front());
  if (!report.not_read.empty()) return text;
  return text +
         "<details><summary>Full explanation as text: every operation, timelines to paste into a "
         "test, and where the search gets stuck</summary>\n"
         "<pre tabindex='0'>" +
         escape_markup(story(report, told)) + "</pre></details>\n";
}

std::string key_of(const Report& report) {
  std::string text = "<div class='key'>";
  std::set<std::string> families;
  if (report.record != nullptr) {
    for (const FaultRecord& fault : report.record->faults) families.insert(fault.family);
  }
  for (const std::string& family : families) {
    text += fmt::format("<span><i class='{}'></i>{}</span>", family_class(family),
                        escape_markup(family));
  }
  text +=
      "<span><i class='ok'></i>ok (height shows the count)</span><span><i "
      "class='fail'></i>failed</span><span><i class='info'></i>outcome unknown</span>";
  const bool has_core = std::ranges::any_of(report.verdicts, [](const Verdict& verdict) {
    return std::holds_alternative<NotLinearizable>(verdict.evidence);
  });
  if (has_core) text += "<span><i class='core'></i>proves the violation</span>";
  return text + "</div>\n";
}

std::string chart_part(const Report& report) {
  const std::string chart = overview_chart(report);
  if (chart.empty()) return "";
  return "<h2>The run</h2>\n<figure>" + key_of(report) + chart + "</figure>\n";
}

// Where the script draws the run. The still picture stays for print and for who has no script.
std::string explorer_part(const Report& report) {
  const std::string still = overview_chart(report);
  std::string text = fmt::format("<section id='explorer' aria-label='The run'{}></section>\n",
                                 report.is_running ? " data-live='payload'" : "");
  if (still.empty() || report.is_running) return text;
  return text + "<details id='still'><summary>The run as a static chart</summary><figure>" +
         key_of(report) + still + "</figure></details>\n";
}

std::string checks_part(const Report& report) {
  std::string text =
      "<h2>Checks</h2>\n"
      "<div "
      "class='scroll'><table><tr><th>check</th><th>verdict</th><th>reason</th><th>statistics</th></"
      "tr>\n";
  for (const Verdict& verdict : report.verdicts) {
    std::string reasons;
    for (const std::string& reason : verdict.reasons) {
      reasons += (reasons.empty() ? "" : "<br>") + escape_markup(shown(reason, longest_line));
    }
    std::string figures;
    for (const auto& [name, figure] : verdict.statistics) {
      if (name == assumed_for_verdict) continue;  // the procedure says it
      figures += (figures.empty() ? "" : ", ") + statistic_words(name, figure);
    }
    if (!verdict.procedure.empty()) figures += (figures.empty() ? "" : "; ") + verdict.procedure;
    text += fmt::format("<tr><td>{}</td><td class='word {}'>{}</td><td>{}</td><td>{}</td></tr>\n",
                        escape_markup(check_title(verdict.checker)), to_string(verdict.validity),
                        verdict_word(verdict.validity), reasons, escape_markup(figures));
  }
  return text + "</table></div>\n";
}

std::string operations_part(const Report& report) {
  std::string text =
      "<h2>Operations</h2>\n<div class='scroll'><table><tr><th>kind</th>"
      "<th class='number'>ok</th><th class='number'>failed</th>"
      "<th class='number'>unknown</th></tr>\n";
  for (const auto& [kind, counts] : count_outcomes(report.operations)) {
    text += fmt::format(
        "<tr><td>{}</td><td class='number'>{}</td><td class='number'>{}</td>"
        "<td class='number'>{}</td></tr>\n",
        escape_markup(kind), counts.ok, counts.fail, counts.info);
  }
  text += "</table></div>\n";
  const std::vector<std::string> errors = frequent_errors(report.operations);
  if (errors.empty()) return text;
  text += "<p>Why operations failed or had an unknown outcome:</p>\n<ul>";
  for (const std::string& error : errors) text += "<li>" + escape_markup(error) + "</li>";
  return text + "</ul>\n";
}

std::string fault_row(const FaultRecord& fault, const CountByKind& meanwhile) {
  std::string evidence;
  for (const FaultEvidence& seen : fault.evidence) {
    evidence += "<li>" + escape_markup(shown(to_text(seen), longest_line)) + "</li>";
  }
  evidence += "<li>ok during the fault: " + escape_markup(counts_words(meanwhile)) + "</li>";
  return fmt::format(
      "<tr{}><td class='number'>{}</td><td>{}</td><td class='number'>{}</td>"
      "<td class='number'>{}</td><td>{}</td><td class='bite'>{}</td>"
      "<td><ul>{}</ul></td></tr>\n",
      fault.took_effect ? "" : " class='unbitten'", fault.id, escape_markup(fault.kind),
      seconds(fault.started), until(fault.ended), escape_markup(fault.detail),
      fault.took_effect ? "yes" : "no effect", evidence);
}

std::string crash_sites_part(const std::vector<CrashSite>& sites) {
  if (sites.empty()) return "";
  std::string text =
      "<h2>Crash sites</h2>\n<div class='scroll'><table><tr><th>site</th>"
      "<th class='number'>seen</th><th class='number'>hit</th></tr>\n";
  for (const CrashSite& site : sites) {
    text +=
        fmt::format("<tr><td>{}</td><td class='number'>{}</td><td class='number'>{}</td></tr>\n",
                    escape_markup(shown(site.name, longest_line)), site.seen, site.hits);
  }
  return text + "</table></div>\n";
}

std::string faults_part(const RunRecord& record, std::span<const Operation> operations) {
  if (record.faults.empty()) return "<h2>Faults</h2>\n<p>None.</p>\n";
  std::string text =
      "<h2>Faults</h2>\n"
      "<div class='scroll'><table><tr><th class='number'>#</th><th>fault</th><th "
      "class='number'>from</th><th class='number'>to</th><th>targets</th><th>took "
      "effect</th><th>evidence</th></tr>\n";
  const FaultActivity activity = fault_activity(operations, record.faults);
  for (std::size_t i = 0; i < record.faults.size(); ++i) {
    text += fault_row(record.faults[i], activity.during[i]);
  }
  return text + "</table></div>\n" + crash_sites_part(record.crash_sites);
}

std::string recovery_part(const RunRecord& record) {
  std::string text = fmt::format("<h2>Recovery</h2>\n<p>{}.</p>\n",
                                 escape_markup(capital(recovery_words(record))));
  std::vector<std::string> troubles = crash_warnings(record);
  troubles.insert(troubles.end(), record.warnings.begin(), record.warnings.end());
  if (record.environment_error) troubles.push_back(record.environment_error->message);
  if (record.interrupted) troubles.push_back("interrupted: " + record.interrupted.why);
  if (!record.saw_enough.empty()) troubles.push_back("ended early: " + record.saw_enough);
  for (const Connectivity::Broken& broken : record.connectivity.broken) {
    troubles.push_back(
        fmt::format("{} could not reach {}: {}", broken.from, broken.to, broken.why));
  }
  if (troubles.empty()) return text;
  text += "<ul>";
  for (const std::string& trouble : troubles)
    text += "<li>" + escape_markup(shown(trouble, longest_line)) + "</li>";
  return text + "</ul>\n";
}

std::string nodes_part(const RunRecord& record) {
  if (record.nodes.empty()) return "";
  std::string text = "<h2>Nodes</h2>\n";
  for (const NodeRecord& node : record.nodes) {
    std::string log;
    for (const std::string& line : node.log_tail) {
      const std::size_t length = line.size() - (line.ends_with('\r') ? 1 : 0);
      log +=
          escape_markup(shortened(std::string_view(line).substr(0, length), longest_line)) + "\n";
    }
    text +=
        fmt::format("<details{}><summary>{} {} &middot; {}{}</summary><pre>{}</pre></details>\n",
                    node.deaths.empty() ? "" : " open", escape_markup(node.name),
                    escape_markup(node.address), escape_markup(node.log_file),
                    node.deaths.empty()
                        ? ""
                        : " &middot; exited unexpectedly: " + escape_markup(listed(node.deaths)),
                    log.empty() ? "(nothing)" : log);
  }
  return text;
}

}  // namespace

// Nothing runs but our own script, and nothing is fetched: whatever the tested system said is text.
// A page that follows a run asks its own server for news.
std::string page_policy(bool is_running) {
  return fmt::format(
      "default-src 'none'; script-src '{}'; style-src 'unsafe-inline'; img-src data:; connect-src "
      "{}; form-action 'none'",
      page_bundle_source(), is_running ? "'self'" : "'none'");
}

std::string live_payload(const Report& report) {
  Report shown = report;
  std::vector<Operation> storage;
  shown.operations = without_http_headers(report.operations, storage);
  return page_payload(shown, {});
}

std::string html_report(const Report& report) {
  std::vector<Operation> storage;
  Report shown = report;
  shown.operations = without_http_headers(report.operations, storage);
  if (!storage.empty()) return html_report(shown);
  const std::string title = report.record != nullptr ? report.record->plan.name : "history";
  const std::string_view bundle = page_bundle();
  const Story told = tell(report);
  std::string page =
      page_head((report.is_running ? "RUNNING" : verdict_word(report.validity)) + " " + title,
                explorer_style, bundle.empty() ? "" : page_policy(report.is_running));
  page += banner(report, told) + notes_part(report) + story_part(report, told);
  const bool has_history = report.not_read.empty() || !report.operations.empty();
  if (has_history) page += bundle.empty() ? chart_part(report) : explorer_part(report);
  if (!report.is_running) page += checks_part(report);
  if (!report.is_running && has_history) page += operations_part(report);
  if (report.record != nullptr && !report.is_running) {
    page += faults_part(*report.record, report.operations) + recovery_part(*report.record) +
            nodes_part(*report.record);
  }
  page += footer(report);
  return page +
         page_foot(bundle.empty() || !has_history ? "" : page_payload(report, told.chapters));
}

}  // namespace faultrig
