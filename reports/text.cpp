#include "reports/text.hpp"
#include "harness/run/service.hpp"
#include "reports/story/crash_story.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/history/shown_text.hpp"
#include "checkers/strings.hpp"
#include "checkers/transactions/transaction_checker.hpp"
#include "harness/crash/crash_scanner.hpp"
#include "harness/plan/spellings.hpp"
#include "reports/fault_activity.hpp"
#include "reports/hours.hpp"
#include "reports/messages.hpp"
#include "reports/story/story.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr std::size_t shown_warnings = 6;
constexpr std::size_t shown_errors = 3;
constexpr std::size_t listed_faults = 12;
constexpr std::size_t longest_error = 200;
constexpr std::size_t longest_cell = 400;

// Lines that begin with `indent`. Any word may begin one, so they are made fit to be shown last.
std::string wrapped_visibly(std::string_view text, std::string_view indent) {
  return visible(wrapped(visible_line(text), indent));
}

// The label stands in the first column of the first line only.
std::string block(std::string_view label, const std::vector<std::string>& lines) {
  std::string text;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const std::string wrapped_line = wrapped_visibly(lines[i], "               ");
    text += fmt::format("  {:<13}{}", i == 0 ? label : "", wrapped_line.substr(15));
  }
  return text;
}

// The first figures say how much was judged; the rest is for verdict.json and the page.
std::string figures_in_short(const Verdict& verdict) {
  constexpr std::size_t longest = 12;
  std::string text;
  for (std::size_t i = 0; i < verdict.statistics.size() && i < 2; ++i) {
    const auto& [name, figure] = verdict.statistics[i];
    if (figure.size() > longest) break;
    text += (text.empty() ? "" : ", ") + statistic_words(name, figure);
  }
  return text;
}

std::string check_lines(const Report& report, bool colour) {
  std::string text;
  bool is_first = true;
  std::size_t width = 14;
  for (const Verdict& verdict : report.verdicts) width = std::max(width, verdict.checker.size());
  const std::size_t indent = 24 + width;  // the first column, the second, the verdict, two gaps
  for (const Verdict& verdict : report.verdicts) {
    std::string detail = figures_in_short(verdict);
    if (verdict.validity != Validity::valid && !verdict.reasons.empty()) {
      detail = verdict.reasons.front();
      if (verdict.reasons.size() > 1) {
        detail += fmt::format(" (and {} more)", verdict.reasons.size() - 1);
      }
    }
    for (const auto& [name, figure] : verdict.statistics) {
      if (name == assumed_for_verdict) detail += "; assuming " + figure;
    }
    // Padded before painting, since colours take no columns.
    const std::string gap(8 - verdict_word(verdict.validity).size(), ' ');
    if (detail.empty()) detail = verdict.procedure;
    const std::string lines =
        wrapped_visibly(shown(detail, longest_cell), std::string(indent, ' '));
    text +=
        fmt::format("  {:<13}{:<{}} {}{}{}", is_first ? "checks" : "", check_title(verdict.checker),
                    width, painted(verdict.validity, colour), gap, lines.substr(indent));
    is_first = false;
  }
  return text;
}

std::string operations_table(const Report& report) {
  const bool has_faults = report.record != nullptr && !report.record->faults.empty();
  CountByKind under_faults;
  if (has_faults) {
    under_faults = fault_activity(report.operations, report.record->faults).under_any;
  }
  std::string text = fmt::format("  {:<13}{:<14} {:>8}{:>8}{:>8}{}\n", "operations", "", "ok",
                                 "fail", "unknown", has_faults ? "   ok under faults" : "");
  for (const auto& [kind, counts] : count_outcomes(report.operations)) {
    text += fmt::format("  {:<13}{:<14} {:>8}{:>8}{:>8}{}\n", "", shown(kind, 40), counts.ok,
                        counts.fail, counts.info,
                        has_faults ? fmt::format("{:>18}", under_faults[kind]) : "");
  }
  return text;
}

// Every number as '#'.
// Hexadecimal ones go too, such as the IDs of requests.
std::string without_numbers(const std::string& text) {
  std::string plain;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = text.find_first_not_of("0123456789abcdefABCDEF-", at);
    const std::string run = text.substr(at, std::max(end, at + 1) - at);
    plain += run.find_first_of("0123456789") == std::string::npos ? run : "#";
    at += run.size();
  }
  return plain;
}

std::string fault_line(const FaultRecord& fault, const CountByKind& meanwhile) {
  const std::string when =
      fmt::format("{:>8} to {:<10}", seconds(fault.started), until(fault.ended));
  std::string what = fmt::format("{} {}", fault.kind, fault.detail);
  if (!fault.evidence.empty()) what += fmt::format(" ({})", evidence_words(fault));
  what += fmt::format("; ok during the fault: {}", counts_words(meanwhile));
  if (!fault.took_effect) what = "NO EFFECT " + what;
  const std::string lines = wrapped_visibly(shown(what, longest_cell), std::string(32, ' '));
  return fmt::format("    #{:<3} {}  {}", fault.id, when, lines.substr(32));
}

std::string faults_table(const RunRecord& record, const FaultActivity& activity) {
  if (record.faults.empty()) return block("faults", {"none"});
  std::size_t bit = 0;
  for (const FaultRecord& fault : record.faults) bit += fault.took_effect ? 1 : 0;
  std::string text =
      block("faults", {fmt::format("{} injected, {} took effect", record.faults.size(), bit)});
  // One more than fits is shown as well: to say so would take as much room.
  const std::size_t count = record.faults.size();
  const std::size_t shown = count <= listed_faults + 1 ? count : listed_faults;
  for (std::size_t i = 0; i < shown; ++i) {
    text += fault_line(record.faults[i], activity.during[i]);
  }
  if (shown < count) text += fmt::format("    ... and {} more, in report.html\n", count - shown);
  return text;
}

std::string cost_words(const RunCosts& costs) {
  std::string text = fmt::format("{} checked in {}",
                                 counted(static_cast<std::uint64_t>(costs.operations), "operation"),
                                 seconds(costs.judging));
  if (costs.first_operation) {
    text += fmt::format("; first operation {} after the start", seconds(*costs.first_operation));
  }
  return text;
}

std::string run_part(const Report& report) {
  const RunRecord& record = *report.record;
  const std::span<const Operation> operations = report.operations;
  const Validity validity = report.validity;
  std::string text = faults_table(record, fault_activity(operations, record.faults));
  text += block("crash sites", crash_site_lines(record.crash_sites));
  text += block("recovery", {recovery_words(record)});
  if (record.costs) text += block("cost", {cost_words(*record.costs)});
  if (record.environment_error) text += block("error", {record.environment_error->message});
  if (record.interrupted) text += block("interrupted", {record.interrupted.why});
  if (!record.saw_enough.empty()) text += block("ended early", {record.saw_enough});
  if (record.dropped) text += block("long run", {dropped_words(*record.dropped)});
  text += block("warnings", warnings_of(record));
  if (validity == Validity::valid) text += block("hint", record.hints);
  if (!record.folder.empty()) {
    text += block("files", {record.folder + "/report.html", record.folder + "/story.txt",
                            record.folder + "/history.jsonl"});
  }
  if (!record.repeat_with.empty())
    text += fmt::format("  {:<13}{}\n", "reproduce", visible(record.repeat_with));
  return text;
}

}  // namespace

std::string painted(Validity validity, bool colour) {
  const std::string word = verdict_word(validity);
  if (!colour) return word;
  switch (validity) {
    case Validity::valid:
      return "\033[1;32m" + word + "\033[0m";
    case Validity::unknown:
      return "\033[1;33m" + word + "\033[0m";
    case Validity::invalid:
      return "\033[1;31m" + word + "\033[0m";
  }
  return word;
}

std::vector<std::string> warnings_of(const RunRecord& record) {
  std::vector<std::string> warnings = crash_warnings(record);
  // Faults cause many routine tracebacks, which must not crowd out what qualifies the verdict.
  const auto bugs = std::ranges::count_if(record.tracebacks.distinct, [](const Crash& traceback) {
    return suggests_programming_error(traceback.message);
  });
  const auto leading = std::min(std::ssize(warnings), std::clamp<std::ptrdiff_t>(bugs, 1, 2));
  warnings.insert(warnings.begin() + leading, record.warnings.begin(), record.warnings.end());
  for (const NodeRecord& node : record.nodes) {
    if (node.deaths.empty() || has_crashed(record, node.name)) continue;
    const auto is_orderly = [](const std::string& death) { return death.starts_with("exit 0 "); };
    if (!node.service.empty() && node.down_at_end.empty() &&
        std::ranges::all_of(node.deaths, is_orderly)) {
      warnings.push_back(fmt::format("{} exited with status 0 and was restarted, {} (see {})",
                                     node.name, counted(node.deaths.size(), "time"),
                                     node.log_file));
      continue;
    }
    std::vector<std::string> deaths = node.deaths;
    if (!node.service.empty() && !std::ranges::all_of(deaths, is_orderly))
      std::erase_if(deaths, is_orderly);
    const std::size_t more = deaths.size() - 1;
    warnings.push_back(
        fmt::format("{} exited unexpectedly: {}{} (see {})", node.name, deaths.front(),
                    more > 0 ? ", and " + counted(more, "more time") : "", node.log_file));
    // The end of the log is about the last life.
    if (!node.down_at_end.empty() && !node.log_tail.empty()) {
      // An SQL error ends with a line that only points at its place.
      const bool is_pointer =
          strings::trim(node.log_tail.back()) == "^" && node.log_tail.size() > 2;
      const std::string& last = node.log_tail[node.log_tail.size() - (is_pointer ? 3 : 1)];
      warnings.push_back(fmt::format("the log of {} ends with: {}", node.name, visible(last)));
    }
  }
  if (warnings.size() > shown_warnings) {
    const std::size_t hidden = warnings.size() - shown_warnings;
    warnings.resize(shown_warnings);
    warnings.push_back(fmt::format("... and {} more, in report.html", hidden));
  }
  return warnings;
}

std::map<std::string, OutcomeCounts> count_outcomes(std::span<const Operation> operations) {
  std::map<std::string, OutcomeCounts> counts;
  for (const Operation& operation : operations) {
    OutcomeCounts& of_kind = counts[operation.f];
    switch (operation.outcome) {
      case Outcome::ok:
        ++of_kind.ok;
        break;
      case Outcome::fail:
        ++of_kind.fail;
        break;
      case Outcome::info:
        ++of_kind.info;
        break;
    }
  }
  return counts;
}

std::vector<std::string> frequent_errors(std::span<const Operation> operations) {
  struct Group {
    std::size_t count = 0;
    std::string text;     // the first one
    bool varies = false;  // in its numbers
  };
  std::map<std::string, Group> groups;
  for (const Operation& operation : operations) {
    if (operation.outcome == Outcome::ok || !operation.error) continue;
    const std::string error(error_for_users(*operation.error));
    const std::string text = shown(error, longest_error);
    // A status is the kind of the error, unlike the numbers that follow it.
    const std::string status = fmt::format("status {}", http_status_in(*operation.error));
    const std::size_t kept =
        error.find(status) == error.npos ? 0 : error.find(status) + status.size();
    const std::string plain =
        shown(error.substr(0, kept) + without_numbers(error.substr(kept)), longest_error);
    Group& group = groups[plain];
    if (++group.count == 1) group.text = text;
    group.varies = group.varies || group.text != text;
  }
  std::vector<Group> sorted;
  for (const auto& [plain, group] : groups) sorted.push_back(group);
  std::stable_sort(sorted.begin(), sorted.end(),
                   [](const Group& a, const Group& b) { return a.count > b.count; });
  std::vector<std::string> lines;
  for (std::size_t i = 0; i < sorted.size() && i < shown_errors; ++i) {
    lines.push_back(fmt::format("{} x {}{}", sorted[i].count, sorted[i].text,
                                sorted[i].varies ? " (numbers vary)" : ""));
  }
  if (sorted.size() > shown_errors) {
    lines.push_back(fmt::format("and {} with other errors", [&] {
      std::size_t others = 0;
      for (std::size_t i = shown_errors; i < sorted.size(); ++i) others += sorted[i].count;
      return others;
    }()));
  }
  return lines;
}

std::string experiment_words(const RunRecord& record) {
  const RunPlan& plan = record.plan;
  std::string text = fmt::format("{}, workload {}, {}, {}, {}{} on {}", plan.target, plan.workload,
                                 counted(static_cast<std::uint64_t>(plan.nodes), "node"),
                                 counted(static_cast<std::uint64_t>(plan.clients), "client"),
                                 seconds(Time(plan.duration)), record.interrupted ? " planned" : "",
                                 shown_backend(plan.backend));
  if (plan.seed) text += fmt::format(", seed {}", *plan.seed);
  if (!plan.bugs.empty()) text += ", planted: " + listed(plan.bugs);
  if (!record.varied_options.empty()) text += ", with " + listed(record.varied_options);
  std::map<std::string, std::vector<std::string>> by_version;
  for (const NodeRecord& node : record.nodes) {
    if (!node.version.empty()) by_version[node.version].push_back(node.name);
  }
  for (const auto& [version, nodes] : by_version) {
    text += nodes.size() == record.nodes.size()
                ? fmt::format("; version: {}", version)
                : fmt::format("; version of {}: {}", listed(nodes), version);
  }
  return text;
}

std::string recovery_words(const RunRecord& record) {
  if (!record.healed) return "the run ended before the faults were healed normally";
  std::string text = "healed at " + seconds(*record.healed);
  const std::string unmeasured = why_unmeasured(record);
  if (record.connected) {
    text += fmt::format("; all links restored {} later",
                        seconds_between(*record.healed, *record.connected));
  } else if (unmeasured.empty()) {
    text += "; some links were never restored";
  }
  if (!unmeasured.empty()) return text + "; not measured further: " + unmeasured;
  if (!record.reads_at_end) return text + "; no final reads, so nothing more is known";
  text += record.recovered ? fmt::format("; first success {} after healing",
                                         seconds(*record.recovered - *record.healed))
                           : "; nothing succeeded after that";
  if (!record.final_reads) return text;
  const FinalReadsRecord& reads = *record.final_reads;
  text += fmt::format("; final reads {} after healing", seconds(reads.begun - *record.healed));
  if (reads.unchanged < std::chrono::seconds(1)) return text;
  return text + fmt::format(", when no node's state had changed for {}", seconds(reads.unchanged));
}

std::string terminal_summary(const Report& report, bool colour) {
  std::string text = painted(report.validity, colour) + "  " + visible_line(lead(report)) + "\n";
  if (report.record != nullptr) text += wrapped_visibly(experiment_words(*report.record), "  ");
  text += "\n" + check_lines(report, colour) + operations_table(report);
  text += block("errors", frequent_errors(report.operations));
  text += block("messages", message_words(report));
  if (report.record != nullptr) text += run_part(report);
  return text;
}

}  // namespace faultrig
