#include "reports/story/story.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "checkers/built_in_checks.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/invariants/activity.hpp"
#include "checkers/invariants/applications.hpp"
#include "checkers/possible_anomaly.hpp"
#include "checkers/strings.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/run/service.hpp"
#include "reports/json.hpp"
#include "reports/story/advice.hpp"
#include "reports/story/application_story.hpp"
#include "reports/story/chapters.hpp"
#include "reports/story/crash_story.hpp"
#include "reports/story/manifest_hints.hpp"
#include "reports/story/operation_text.hpp"
#include "reports/story/unanswered.hpp"
#include "reports/text.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

// Returns when a read first lacked the element that the chapter is about, after it was added.
// No later fault explains its loss.
Time first_missed(const Report& report, const Chapter& chapter) {
  const auto add = std::ranges::find(chapter.operations, "add", &Operation::f);
  if (add == chapter.operations.end() || add->outcome != Outcome::ok) return Time::max();
  Time missed = Time::max();
  for (const Operation& read : report.operations) {
    if (read.key != add->key || read.invoke_time < ended_at(*add) || !read.output.is_list())
      continue;
    const bool has_it = std::ranges::count(read.output.as_list(), add->input) > 0;
    missed = has_it ? Time::max() : std::min(missed, ended_at(read));
  }
  return missed;
}

constexpr std::size_t max_reasons = 12;
constexpr std::size_t max_reason_size = 800;

void add_reasons_as_steps(const std::vector<std::string>& reasons, Chapter& chapter) {
  for (const std::string& reason : reasons) {
    chapter.steps.emplace_back(shown(reason, max_reason_size));
  }
  keep_first(max_reasons, chapter.steps);
}

// Returns a placeholder operation at `time`, so that `active_faults` can be applied to an instant.
Operation placeholder_at(Time time) {
  Operation moment;
  moment.invoke_time = time;
  return moment;
}

// Adds a step for each fault that stopped the node of the first or last event between the two.
void add_restarts_between(const BrokenInvariant& broken, const RunRecord& record,
                          std::vector<Sentence>& steps) {
  constexpr std::size_t max_restarts = 3;
  const BrokenInvariant::LoggedEvent &first = broken.events.front(), &last = broken.events.back();
  std::vector<Sentence> restarts;
  for (const FaultRecord& fault : record.faults) {
    const FaultDescription* const kind = find_fault(fault.kind);
    // A log is read a moment after it is written, so the fault may seem to come first.
    const bool is_between =
        fault.started <= last.at && fault.ended.value_or(Time::max()) > first.at;
    const bool is_on_node = std::ranges::count(fault.targets, first.node) > 0 ||
                            std::ranges::count(fault.targets, last.node) > 0;
    if (kind == nullptr || !fault.took_effect || !is_between || !is_on_node) continue;
    if (!kind->holds_down && !fault.kills_nodes()) continue;
    restarts.emplace_back(fmt::format("Then {} (fault #{}).", fault_clause(fault), fault.id));
  }
  keep_first(max_restarts, restarts);
  std::ranges::move(restarts, std::back_inserter(steps));
}

// Replaces the first reason, which says everything in one sentence, by a headline and steps.
void explain_violation(const BrokenInvariant& broken, const RunRecord& record, Chapter& chapter) {
  constexpr std::size_t max_headline = 200;
  std::vector<Sentence> steps;
  for (const BrokenInvariant::LoggedEvent& event : broken.events) {
    if (&event == &broken.events.back()) add_restarts_between(broken, record, steps);
    steps.emplace_back(fmt::format("At {}, {} logged {}.", seconds(event.at), event.node,
                                   shown(event.words, max_reason_size)));
  }
  chapter.headline = shown(broken.headline, max_headline);
  if (broken.events.empty()) {
    const std::string summary = without_asides(broken.what);
    chapter.headline = capital(shown(summary, max_headline));
    const std::string rows_start = summary + " (";
    if (broken.what.starts_with(rows_start) && broken.what.ends_with(')') &&
        broken.what.starts_with("the query `")) {
      const std::string rows = broken.what.substr(rows_start.size());
      steps.emplace_back("Rows: " + shown(rows.substr(0, rows.size() - 1), max_reason_size));
    } else if (summary != broken.what || summary.size() > max_headline) {
      steps.emplace_back(capital(shown(broken.what, max_reason_size)) + ".");
    }
  }
  const bool is_rule = broken.property.starts_with("rule `");
  steps.emplace_back(shown(
      fmt::format("The {} is broken at {}{}{}.",
                  is_rule ? broken.property : "invariant `" + broken.property + "`",
                  seconds(broken.at),
                  record.simulation && broken.step > 0 ? fmt::format(", step {}", broken.step) : "",
                  broken.circumstances.empty()
                      ? ""
                      : fmt::format(" ({})", fmt::join(broken.circumstances, "; "))),
      max_reason_size));
  if (!broken.purpose.empty()) steps.emplace_back(shown(broken.purpose, max_reason_size));
  for (std::size_t i = 1; i < chapter.steps.size(); ++i) {
    steps.emplace_back("Also, " + chapter.steps[i].text);
  }
  chapter.steps = std::move(steps);
  chapter.when = "at " + seconds(broken.at);
  chapter.likely_cause = likely_cause_of(broken);
  const bool is_before_faults = record.faults.empty() || record.faults.front().started > broken.at;
  if (broken.property == "election-safety" && is_before_faults && !record.simulation) {
    chapter.likely_cause =
        "No fault had been injected yet. Check that only a leader logs what `[roles]` looks for, "
        "and that an election needs a majority.";
  }
}

// Fills in the chapter of `invariants` from the first violated rule or invariant.
void explain_broken_rule(const Report& report, Chapter& chapter) {
  const RunRecord& record = *report.record;
  explain_violation(record.broken_invariants.front(), record, chapter);
  Operation moment = placeholder_at(record.broken_invariants.front().at);
  moment.node = record.broken_invariants.front().node;
  const auto& events = record.broken_invariants.front().events;
  const SuspectPeriod period{events.empty() ? moment.invoke_time : events.front().at,
                             moment.invoke_time};
  chapter.faults = active_faults(record, std::span(&moment, 1),
                                 events.empty() ? std::nullopt : std::optional(period));
  // A rule that is checked when the run ends is about what came before, so that moment says little.
  if (chapter.faults->empty() && record.main_ended && moment.invoke_time >= *record.main_ended) {
    chapter.faults.reset();
    DetailSection faults{"Faults injected before that"};
    for (const ActiveFault& fault : faults_before(record, moment.invoke_time, moment.node)) {
      faults.items.emplace_back(fault.description);
    }
    keep_first(max_reasons, faults.items);
    if (!faults.items.empty()) chapter.details.push_back(std::move(faults));
  }
  // A node that has just been restarted has no active fault.
  if (chapter.faults && chapter.faults->empty() && !record.simulation) {
    ActiveFaults earlier = faults_before(record, moment.invoke_time, moment.node);
    chapter.are_faults_earlier = !earlier.empty();
    chapter.faults = std::move(earlier);
  }
  chapter.why_invalid.emplace_back(
      "This was observed in the nodes themselves, so it does not depend on any client's responses, "
      "clock or error codes.");
  chapter.false_alarms = {
      {"The rule", "only if it is written wrongly, or this system does not guarantee it."}};
  constexpr std::string_view role_checks[] = {"election-safety", "monotonic-term",
                                              "single-vote",     "durable-term",
                                              "durable-vote",    "state-machine-safety"};
  if (record.plan.has_own_manifest() && !record.simulation &&
      strings::is_among(record.broken_invariants.front().property, role_checks)) {
    chapter.suggestions.emplace_back(
        "This rests on [roles] in the manifest. If the quoted lines do not both give the node's "
        "own current state, correct the pattern or command there.");
  }
}

// Fills in the chapter of `convergence`. It rests on inspecting the nodes until the deadline, so no
// client need have seen the difference.
void explain_disagreement(const Report& report, Chapter& chapter) {
  const ConvergenceRecord& convergence = *report.record->convergence;
  const Time end = convergence.begun + convergence.within;
  chapter.headline = fmt::format("The nodes still disagreed {} after everything was healed",
                                 seconds(convergence.within));
  chapter.when = "at " + seconds(end);
  chapter.steps = {
      fmt::format("{}: the last fault was healed.", seconds(convergence.begun)),
      fmt::format("{}: {}.", seconds(end), shown(convergence.disagreement, max_reason_size))};
  chapter.why_invalid.emplace_back(
      "The nodes' state was inspected directly, after all faults were healed and the time limit "
      "had passed.");
  chapter.false_alarms = {
      {"Time", fmt::format("only if this system may take longer than {} to agree.",
                           seconds(convergence.within))}};
  const Operation healing = placeholder_at(convergence.begun);
  chapter.faults = active_faults(*report.record, std::span(&healing, 1));
}

// Returns the invocation time of the last request that the node answered, even with an error.
std::optional<Time> last_answered(std::span<const Operation> operations, const NodeName& node) {
  for (const Operation& operation : std::views::reverse(operations)) {
    const bool is_unreached = operation.error && transport_failure_of(*operation.error);
    if (operation.node == node && operation.outcome != Outcome::info && !is_unreached) {
      return operation.invoke_time;
    }
  }
  return std::nullopt;
}

// Fills in the chapter of `recovery` or `catch-up`, whose steps are the reasons of its verdict.
void explain_failed_recovery(const Report& report, Chapter& chapter) {
  const RunRecord& record = *report.record;
  constexpr std::size_t log_lines = 5;
  const auto subject = std::ranges::find_if(record.nodes, [&](const NodeRecord& node) {
    return !chapter.steps.empty() && chapter.steps.front().text.starts_with(node.name + " ");
  });
  const bool has_subject = subject != record.nodes.end();
  ActiveFaults faults = has_subject ? faults_before(record, Time::max(), subject->name,
                                                    last_answered(report.operations, subject->name))
                                    : faults_before(record, Time::max(), "");
  chapter.are_faults_earlier = true;
  if (!faults.empty()) chapter.faults = std::move(faults);
  chapter.false_alarms = {
      {"Time", "if this system may take longer, raise `recovery.within` in its manifest."}};
  if (chapter.checker == checks::recovery) {
    chapter.false_alarms.push_back(
        {"An operator",
         "if the system needs manual recovery after losing its quorum, set "
         "`recovery.needs_operator = true`."});
  }
  if (chapter.checker == checks::catch_up && record.plan.has_own_manifest() && !record.simulation) {
    chapter.suggestions.emplace_back(
        "This rests on [catch_up] in the manifest, which must give the same number on all replicas "
        "that have the same data. If replicas may take longer, raise `recovery.within`.");
  }
  explain_threads(record, has_subject ? subject->name : "", chapter);
  if (!has_subject) return;
  std::vector<std::string> lines = subject->log_tail;
  std::erase_if(lines, [](const std::string& line) { return line.starts_with("faultrig: "); });
  if (lines.empty()) return;
  chapter.excerpt.push_back(subject->log_file + " ends with:");
  for (const std::string& line : std::span(lines).last(std::min(log_lines, lines.size())))
    chapter.excerpt.push_back(shown(line, max_reason_size / 4));
}

// Fills in the chapter of `progress` in a live run.
void explain_stall(const RunRecord& record, Chapter& chapter) {
  if (!record.progress) return;
  Operation stall = placeholder_at(record.progress->begun);
  stall.complete_time = record.progress->begun + record.progress->within;
  chapter.faults = active_faults(record, std::span(&stall, 1));
  if (chapter.faults->empty() && !record.simulation) {
    chapter.faults = faults_before(record, stall.invoke_time, "");
    chapter.are_faults_earlier = !chapter.faults->empty();
  }
  chapter.false_alarms = {
      {"Time", "if this system may take longer, raise `progress.within` in its manifest."}};
  const std::vector<NodeName>& majority = record.progress->core;
  const bool is_part = !majority.empty() && majority.size() < record.nodes.size();
  explain_threads(record, is_part ? majority.back() : "", chapter);
}

// Explains a run that tested too little, and suggests how to test more.
void explain_evidence(const Inactivity& evidence, const Verdict& verdict, const Report& report,
                      Chapter& chapter) {
  add_reasons_as_steps(verdict.reasons.empty() ? evidence.gaps : verdict.reasons, chapter);
  if (report.record == nullptr || report.record->environment_error) return;
  const bool lacks_faults = verdict.why.cause == UnknownCause::fault_missed ||
                            verdict.why.cause == UnknownCause::fault_without_effect;
  if (verdict.checker == checks::faults && !lacks_faults) return;
  if (verdict.why == WhyUnknown{UnknownCause::nothing_shown, unchecked_subject}) return;
  if (verdict.checker == checks::activity && report.record->faults.empty() &&
      !report.record->simulation && report.record->plan.has_own_system()) {
    if (!verdict.reasons.empty() && strings::contains(verdict.reasons.front(), " stopped at ")) {
      chapter.suggestions.emplace_back(
          "These requests worked at first, so read the logs from that time.");
      return;
    }
    if (!verdict.reasons.empty() && verdict.reasons.front().ends_with(" was ever invoked")) {
      chapter.suggestions.emplace_back("Try a longer run (--duration), or a higher --rate.");
      return;
    }
    chapter.suggestions.emplace_back(
        "No fault was injected, so check the requests with faultrig try.");
    if (strings::contains(advice_on_failures(report.operations), "--faults")) return;
  }
  if (verdict.why.cause == UnknownCause::nothing_shown && chapter.suggestions.empty() &&
      !report.record->simulation && report.record->plan.has_own_system()) {
    chapter.suggestions.emplace_back("First check the requests with faultrig try.");
  }
  if (lacks_faults && !verdict.reasons.empty() &&
      strings::contains_any(verdict.reasons.front(), {": failed: ", "known to hit the leader"})) {
    chapter.suggestions.emplace_back("Check what the manifest says about this fault.");
    return;
  }
  if (verdict.why.cause == UnknownCause::fault_missed && report.record->faults.empty() &&
      report.record->plan.nemesis_options.has("first_ms")) {
    chapter.suggestions.emplace_back("Lower `nemesis.first_ms`, or raise --duration.");
    return;
  }
  // More requests would not change what these runs have shown.
  const bool has_symptom =
      verdict.why == WhyUnknown{UnknownCause::no_success, "final read"} ||
      (verdict.why.cause == UnknownCause::undecided && !verdict.why.subject.empty());
  const bool is_lock = report.record->plan.workload == "lock";  // it declines many requests anyway
  if (has_symptom &&
      (is_lock || strings::contains(advice_on_failures(report.operations), "--faults"))) {
    chapter.suggestions.emplace_back("The node logs may show the cause.");
    return;
  }
  chapter.suggestions.emplace_back(
      verdict.checker == checks::activity
          ? advice_on_failures(report.operations)
          : "A longer run (--duration) gives faults time to take effect. Use --faults to leave out "
            "faults that have no effect on this system.");
}

// Explains a verdict without evidence from the history: a check of the nodes themselves, or an
// undecided check.
void explain_evidence(const std::monostate&, const Verdict& verdict, const Report& report,
                      Chapter& chapter) {
  const RunRecord* record = report.record;
  const bool is_invalid_run = record != nullptr && verdict.validity == Validity::invalid;
  if (is_invalid_run && verdict.checker == checks::convergence && record->convergence) {
    return explain_disagreement(report, chapter);
  }
  if (const CrashList* failures =
          is_invalid_run ? failures_of(verdict.checker, *record) : nullptr) {
    return explain_crashes(*failures, *record, chapter);
  }
  add_reasons_as_steps(verdict.reasons, chapter);
  if (is_invalid_run &&
      (verdict.checker == checks::recovery || verdict.checker == checks::catch_up)) {
    explain_failed_recovery(report, chapter);
  }
  if (is_invalid_run && verdict.checker == checks::progress && !record->simulation) {
    explain_stall(*record, chapter);
  }
  if (is_invalid_run && verdict.checker == checks::invariants &&
      !record->broken_invariants.empty()) {
    explain_broken_rule(report, chapter);
  }
}

void explain_evidence(const Linearization&, const Verdict& verdict, const Report&,
                      Chapter& chapter) {
  add_reasons_as_steps(verdict.reasons, chapter);
}

// Describes when the impossible operation was invoked, or else the span of the cited operations.
std::string violation_time_text(const Chapter& chapter) {
  if (chapter.validity != Validity::invalid || chapter.operations.empty()) return "";
  const auto found =
      std::ranges::find(chapter.operations, chapter.impossible, &Operation::invoked_at);
  const Operation& culprit = found == chapter.operations.end() ? chapter.operations.back() : *found;
  if (!has_times(culprit)) return "";
  // Final reads are named as such, because their times exceed the requested duration of the run.
  const bool is_final = culprit.f == "final_read" || culprit.input == Value("final");
  const Operation& first = chapter.operations.front();
  // Without a culprit, the last operation may only have revealed what an earlier one did.
  if (found == chapter.operations.end() && ended_at(first) < culprit.invoke_time) {
    return fmt::format("between {} and {}{}", seconds(first.invoke_time),
                       is_final ? "the final reads at " : "", seconds(culprit.invoke_time));
  }
  return (is_final ? "in the final reads at " : "at ") + seconds(culprit.invoke_time);
}

// Builds the chapter of one verdict, and supplies whatever its kind of evidence left unset.
Chapter build_chapter(const Report& report, const Verdict& verdict) {
  Chapter chapter;
  chapter.checker = verdict.checker;
  chapter.validity = verdict.validity;
  // `activity` also reports symptoms that no other check covers.
  if (verdict.checker != checks::activity || verdict.why.cause != UnknownCause::undecided) {
    chapter.guarantee = describe_guarantee(verdict.checker);
  }
  std::visit([&](const auto& evidence) { explain_evidence(evidence, verdict, report, chapter); },
             verdict.evidence);
  std::ranges::stable_sort(chapter.operations, {}, &Operation::invoked_at);
  if (chapter.when.empty()) chapter.when = violation_time_text(chapter);
  if (report.record == nullptr || report.record->faults.empty()) {
    chapter.faults.reset();
  } else if (!chapter.faults && !chapter.operations.empty()) {
    chapter.faults = active_faults(*report.record, chapter.operations);
  }
  if (chapter.false_alarms.empty() && !chapter.operations.empty()) {
    chapter.false_alarms = possible_false_alarms(report, std::nullopt, client_causes_of(verdict));
  }
  if (report.record != nullptr) {
    Time until = chapter.operations.empty() ? Time::max() : Time{};
    for (const Operation& operation : chapter.operations)
      until = std::max(until, ended_at(operation));
    Time from{};
    for (const Operation& operation : chapter.operations) {
      const bool is_write =
          operation.f == "write" || operation.f == "add" || operation.f == "enqueue";
      if (is_write && operation.outcome == Outcome::ok)
        from = std::max(from, operation.invoke_time);
      if (operation.f == "acquire" && from == Time{}) from = operation.invoke_time;
    }
    if (report.record->nodes.size() == 1) until = std::min(until, first_missed(report, chapter));
    chapter.likely_cause = likely_cause_in_run(chapter.likely_cause, *report.record, from, until);
  }
  explain_for_application(report, verdict, chapter);
  if (std::string cause = possible_template_mistake(report, verdict); !cause.empty()) {
    chapter.likely_cause = std::move(cause);
  }
  // If too few operations succeeded, list their errors.
  if (verdict.checker == checks::activity && verdict.validity == Validity::unknown) {
    DetailSection errors{"Why operations failed or had an unknown outcome"};
    for (const std::string& error : frequent_errors(report.operations)) {
      errors.items.emplace_back(error);
    }
    if (!errors.items.empty()) chapter.details.push_back(std::move(errors));
  }
  return chapter;
}

// Returns the sort key of a chapter, lowest first: crashes, linearizability, other anomalies that
// clients observed, other violations, and unknown verdicts.
int chapter_rank(const Verdict& verdict) {
  if (verdict.validity != Validity::invalid) {
    return verdict.why.subject == unconfirmed_anomaly ? 3
           : verdict.checker == checks::recovery ||
                   (verdict.checker == checks::crashes && is_possible_anomaly(verdict.why.subject))
               ? 4
               : 5;
  }
  if (verdict.checker == checks::crashes) return -1;
  if (std::holds_alternative<NotLinearizable>(verdict.evidence)) return 0;
  const bool is_client_anomaly = std::holds_alternative<BrokenBank>(verdict.evidence) ||
                                 std::holds_alternative<NotIsolated>(verdict.evidence) ||
                                 std::holds_alternative<NotCausal>(verdict.evidence);
  return is_client_anomaly ? 1 : 2;
}

// Moves a user's rule to the front if it was violated before clients saw anything wrong, since it
// is then closer to the cause.
void lead_with_earlier_rule(const Report& report, std::vector<Chapter>& chapters) {
  const RunRecord* record = report.record;
  if (record == nullptr || !record->rules || record->broken_invariants.empty()) return;
  if (!record->plan.has_own_manifest() && record->plan.rules.empty()) return;
  const auto rule = std::ranges::find(chapters, checks::invariants, &Chapter::checker);
  if (rule == chapters.end() || chapters.front().operations.empty()) return;
  if (record->broken_invariants.front().at >= ended_at(chapters.front().operations.back())) return;
  std::rotate(chapters.begin(), rule, rule + 1);
}

// Returns the first line, without a clause that introduces the others, like "; the last lines of
// log.txt:".
std::string first_line(const std::string& text) {
  std::string line = text.substr(0, text.find('\n'));
  if (line.size() < text.size() && line.ends_with(':')) line = line.substr(0, line.rfind("; "));
  return line;
}

// Returns what ended the run early or made all requests fail, which explains any other unknown
// verdict; empty if neither happened.
std::string root_cause_of_unknown(const Report& report) {
  if (report.record != nullptr) {
    const RunRecord& record = *report.record;
    const std::string end = first_line(why_cut_short(record));
    if (!end.empty()) return capital(end);
  }
  return describe_total_failure(report.operations);
}

// Returns the one-sentence summary of the whole report.
std::string summary_sentence(const Report& report, const std::vector<Chapter>& chapters) {
  if (report.validity == Validity::unknown) {
    if (std::string why = root_cause_of_unknown(report); !why.empty()) return why;
  }
  if (chapters.empty()) return capital(valid_run_summary(report));
  const Chapter& first = chapters.front();
  if (!first.headline.empty() || first.steps.empty()) return first.headline;
  const bool names_node = first.checker == checks::recovery || first.checker == checks::catch_up;
  const std::string& reason = first.steps.front().text;
  return names_node && !reason.starts_with("the ") ? reason : capital(reason);
}

Value false_alarms_value(const std::vector<FalseAlarm>& alarms) {
  Value::List texts;
  for (const FalseAlarm& false_alarm : alarms) texts.emplace_back(false_alarm.text());
  return texts;
}

Value sentences_value(const std::vector<Sentence>& sentences) {
  Value::List list;
  for (const Sentence& sentence : sentences) {
    const Value::List events(sentence.operations.begin(), sentence.operations.end());
    list.push_back(
        Value::map({{"text", visible_line(sentence.text)}, {"operations", Value(events)}}));
  }
  return Value(std::move(list));
}

Value faults_value(const Chapter& chapter) {
  if (!chapter.faults) return {};
  Value::List list;
  for (const ActiveFault& fault : *chapter.faults) {
    list.push_back(Value::map(
        {{"text", visible_line(fault.description)}, {"remark", visible_line(fault.remark)}}));
  }
  return Value(std::move(list));
}

}  // namespace

bool has_better_cause(const RunRecord& record) {
  return !record.hints.empty() && (record.simulation || !record.plan.has_own_system());
}

Story tell(const Report& report) {
  std::vector<const Verdict*> verdicts;
  for (const Verdict& verdict : report.verdicts) {
    if (verdict.validity != Validity::valid) verdicts.push_back(&verdict);
  }
  std::ranges::stable_sort(verdicts, {},
                           [](const Verdict* verdict) { return chapter_rank(*verdict); });
  Story story;
  for (const Verdict* verdict : verdicts) story.chapters.push_back(build_chapter(report, *verdict));
  lead_with_earlier_rule(report, story.chapters);
  story.lead = summary_sentence(report, story.chapters);
  if (report.validity != Validity::invalid) story.caveat = dominant_failure(report.operations);
  return story;
}

std::string lead(const Report& report) { return tell(report).lead; }

std::string valid_run_summary(const Report& report) {
  const auto count = std::count_if(report.operations.begin(), report.operations.end(), is_answered);
  if (report.record != nullptr && report.record->dropped) {
    const auto all = report.record->dropped->operations + std::ssize(report.operations);
    return fmt::format("no anomalies found in {}.",
                       counted(static_cast<std::uint64_t>(all), "operation"));
  }
  std::string text = fmt::format("no anomalies found in {}",
                                 counted(static_cast<std::uint64_t>(count), "answered operation"));
  for (const Verdict& verdict : report.verdicts) {
    for (const auto& [name, figure] : verdict.statistics) {
      if (name == watched_for_duplicates) text += "; watched for late duplicates for " + figure;
      if (name == new_foreign_rows) text += fmt::format("; ignored the {} ({})", name, figure);
      if (name == seconds_with_update) text += fmt::format("; updates succeeded in {} s", figure);
      if (name == seconds_with_answer) text += fmt::format("; some succeeded in {} s", figure);
    }
  }
  return text + ".";
}

std::vector<std::int64_t> indices_of(std::span<const Operation> operations) {
  std::vector<std::int64_t> events;
  for (const Operation& operation : operations) events.push_back(operation.invoked_at);
  return events;
}

void keep_first(std::size_t most, std::vector<Sentence>& sentences) {
  if (sentences.size() <= most) return;
  const std::size_t more = sentences.size() - most;
  sentences.erase(sentences.begin() + static_cast<std::ptrdiff_t>(most), sentences.end());
  sentences.emplace_back(fmt::format("... and {} more", more));
}

DetailSection timeline_section(std::string drawing, std::string sentence) {
  if (drawing.empty()) return {"No timeline is shown because the values are too long."};
  return {"As a timeline that you can paste into a test file",
          {},
          std::move(sentence),
          {},
          std::move(drawing)};
}

Value to_value(const Story& story) {
  Value::List chapters;
  for (const Chapter& chapter : story.chapters) {
    chapters.push_back(Value::map({{"checker", chapter.checker},
                                   {"headline", visible_line(chapter.headline)},
                                   {"promise", chapter.guarantee},
                                   {"steps", sentences_value(chapter.steps)},
                                   {"certain", sentences_value(chapter.why_invalid)},
                                   {"in_force", faults_value(chapter)},
                                   {"doubts", false_alarms_value(chapter.false_alarms)},
                                   {"helps", sentences_value(chapter.suggestions)}}));
  }
  return Value(std::move(chapters));
}

}  // namespace faultrig
