// Explains violated properties of sets, queues, counters and ids. For a lost element it shows which
// reads returned it and which did not.
#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <utility>

#include "checkers/history/shown_text.hpp"
#include "checkers/invariants/findings.hpp"
#include "reports/story/advice.hpp"
#include "reports/story/chapters.hpp"
#include "reports/story/counter_drift.hpp"
#include "reports/story/operation_text.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

using Finding = BrokenProperties::Finding;

constexpr std::size_t max_findings = 12;
constexpr std::size_t max_of_each = 4;
constexpr std::size_t longest_finding = 800;

// "token went back", "late holder".
std::string property_words(std::string property) {
  std::ranges::replace(property, '-', ' ');
  return property;
}

// A transaction's answer repeats its question, filled in.
Operation without_question(const Operation& operation) {
  const bool is_filled_in = operation.input.is_list() && operation.output.is_list() &&
                            operation.input != operation.output;
  Operation copy = operation;
  if (is_filled_in) copy.input = Value();
  return copy;
}

std::vector<Operation> operations_of(const Finding& finding) {
  std::vector<Operation> operations;
  std::ranges::transform(finding.operations, std::back_inserter(operations), without_question);
  return operations;
}

// A read has only the element concerned left: it was shown, or it was not.
Sentence fate_of_element(const Operation& operation) {
  if (operation.f != "read" || !operation.output.is_list()) return outcome_sentence(operation);
  const bool is_final = operation.input == Value("final");
  return {fmt::format("{} and {} it.",
                      capital((is_final ? "in the end " : "") +
                              describe_invocation(operation, "invoked a read")),
                      operation.output.as_list().empty() ? "did not see" : "saw"),
          {operation.invoked_at}};
}

void explain_loss(const Finding& finding, Chapter& chapter) {
  std::ranges::transform(finding.operations, std::back_inserter(chapter.steps), fate_of_element);
  if (finding.in_common.empty()) return;
  chapter.steps.push_back({shown("Of those lost, " + finding.in_common, longest_finding) + ".",
                           {finding.operations.front().invoked_at},
                           lost_marks});
}

// From when the element was last seen or acknowledged to the first read without it. The finding
// cites the last such read, which can be much later.
std::optional<SuspectPeriod> period_of_loss(const BrokenProperties& evidence,
                                            std::span<const Operation> operations) {
  const Finding& finding = evidence.findings.front();
  if (finding.property != "lost" || finding.operations.size() < 2) return std::nullopt;
  const auto lacks_it = [&](const Operation& operation) {
    if (!evidence.reads_are_projected) return &operation == &finding.operations.back();
    return operation.f == "read" && operation.output.is_list() &&
           operation.output.as_list().empty();
  };
  const Operation* good = nullptr;
  const Operation* bad = nullptr;
  for (const Operation& operation : finding.operations)
    (lacks_it(operation) ? bad : good) = &operation;
  if (good == nullptr || bad == nullptr || good->invoked_at > bad->invoked_at) return std::nullopt;
  const auto first_bad = std::ranges::find_if(operations, [&](const Operation& operation) {
    return evidence.reads_are_projected && operation.outcome == Outcome::ok &&
           operation.f == bad->f && operation.key == bad->key && operation.node == bad->node &&
           operation.invoked_at > good->completed_at;
  });
  return SuspectPeriod{good->invoke_time,
                       ended_at(first_bad == operations.end() ? *bad : *first_bad)};
}

// Adds with unknown outcomes widen a counter's bounds, so a loss may show only long after its
// cause.
void note_earlier_kills(const Report& report, const Operation& last_right, Chapter& chapter) {
  const auto kills = std::ranges::count_if(report.record->faults, [&](const FaultRecord& fault) {
    return fault.took_effect && fault.kills_nodes() && fault.started < last_right.invoke_time;
  });
  const bool has_unknown_adds = std::ranges::any_of(report.operations, [&](const Operation& add) {
    return add.f == "add" && add.outcome == Outcome::info && add.invoked_at < last_right.invoked_at;
  });
  if (kills == 0 || !has_unknown_adds) return;
  chapter.steps.emplace_back(fmt::format(
      "Adds with unknown outcomes may have hidden an earlier error. {} had stopped nodes by then.",
      counted(static_cast<std::uint64_t>(kills), "fault")));
}

// Replaces the chapter's faults by those of the time when the counter went wrong.
void explain_counter_drift(const Finding& finding, const Report& report, Chapter& chapter) {
  const auto read = std::ranges::find(finding.operations, "read", &Operation::f);
  if (read == finding.operations.end() || report.record->faults.empty()) return;
  std::optional<CounterDrift> drift = find_counter_drift(report.operations, *read);
  // Replicas that lag are out of those bounds from the start.
  const bool may_be_stale = drift && report.record->nodes.size() > 1 && is_final_read(*read) &&
                            ended_at(*drift->first_wrong) < report.record->faults.front().started;
  if (may_be_stale) drift = find_counter_fall(report.operations, *read);
  if (!drift) {
    chapter.faults = faults_before(*report.record, ended_at(*read), read->node);
    chapter.are_faults_earlier = true;
    return;
  }
  const Operation &right = *drift->last_right, &wrong = *drift->first_wrong;
  chapter.headline = "A counter does not match its adds";
  const std::string first =
      may_be_stale
          ? fmt::format("A read from {}", right.node)
          : fmt::format("The last read from {} that the adds, with those in flight, could explain",
                        right.node);
  chapter.steps.emplace_back(fmt::format("{} showed {} at {}. The next {}showed {} at {}.", first,
                                         value_words(right.output), seconds(right.invoke_time),
                                         right.output == wrong.output ? "still " : "",
                                         value_words(wrong.output), seconds(wrong.invoke_time)));
  chapter.faults = active_faults(*report.record, std::span(&wrong, 1),
                                 SuspectPeriod{right.invoke_time, ended_at(wrong)});
  if (!chapter.faults->empty()) return note_earlier_kills(report, right, chapter);
  chapter.faults = faults_before(*report.record, ended_at(wrong), wrong.node);
  chapter.are_faults_earlier = true;
}

// Without this, a count that is relative to the initial one looks like the system's own response.
void explain_initial_count(const RunRecord& record, Chapter& chapter) {
  for (const std::string& warning : record.warnings) {
    if (warning.starts_with("the counter began at "))
      chapter.steps.emplace_back(capital(warning) + ".");
  }
}

// What took an element away from some nodes: a deletion names none, so it is no part of the proof.
void explain_deletions(const Finding& finding, const Report& report, Chapter& chapter) {
  const auto added = std::ranges::find(finding.operations, std::string("add"), &Operation::f);
  if (added == finding.operations.end()) return;
  const Operation* first = nullptr;
  std::size_t count = 0;
  for (const Operation& operation : report.operations) {
    const bool is_later = operation.f == "delete" && operation.key == finding.key &&
                          operation.outcome != Outcome::fail &&
                          operation.invoked_at > added->invoked_at;
    if (!is_later) continue;
    if (count++ == 0) first = &operation;
  }
  if (count == 0) return;
  chapter.steps.push_back(
      {fmt::format("After it was added, the whole key was deleted {}, first when {}.",
                   count == 1 ? "once" : fmt::format("{} times", count),
                   describe_invocation(*first, "invoked a delete")),
       {first->invoked_at}});
  chapter.context_operations.push_back(*first);
}

// "lost: key 17, 7 was acknowledged and never came out"
std::string finding_words(const Finding& finding, std::string_view words) {
  const std::string where = finding.key ? "key " + value_words(*finding.key) + ", " : "";
  return fmt::format("{}: {}{}", property_words(finding.property), where,
                     shown(words, longest_finding));
}

std::string disagreement_headline(const Finding& finding) {
  constexpr std::size_t longest = 160;
  return fmt::format("In the end the nodes disagree{}: {}",
                     finding.key ? " on key " + value_words(*finding.key) : "",
                     shown(finding.versions, longest));
}

// Whether dequeues with unknown outcomes may have taken some of the missing elements.
bool are_losses_a_lower_bound(const Verdict& verdict) {
  return std::ranges::any_of(verdict.statistics, [](const auto& statistic) {
    return statistic.first == "possibly taken" && statistic.second != "0";
  });
}

std::string loss_headline(const Verdict& verdict, std::uint64_t lost) {
  const char* const bound = are_losses_a_lower_bound(verdict) ? "At least " : "";
  for (const auto& [name, figure] : verdict.statistics) {
    if (name != "acknowledged") continue;
    return fmt::format("{}{} of {} acknowledged elements are lost", bound, lost, figure);
  }
  const bool has_keys = verdict.checker == "durability" || verdict.checker == "deleted";
  return fmt::format("{}{} acknowledged {} are lost", bound, lost,
                     has_keys ? "writes" : "elements");
}

// A script names its violations as it likes, so "lost" need not mean what it does elsewhere.
bool is_scripted(const Verdict& verdict) { return verdict.checker == "judge"; }

// Empty where the first step says it.
std::string headline_of(const Verdict& verdict, const BrokenProperties& evidence) {
  const Finding& first = evidence.findings.front();
  if (first.property == "disagreement") return disagreement_headline(first);
  const auto& [property, count] = evidence.counts.front();
  if (property == "lost write") {
    return "A lost write" + (first.key ? ": key " + value_words(*first.key) : "");
  }
  if (property == "came back") {  // or it may never have been gone
    return "A deleted value was read" + (first.key ? ": key " + value_words(*first.key) : "");
  }
  if (property != "lost") return "";
  if (count > 1) return loss_headline(verdict, count);
  return evidence.reads_are_projected ? capital(finding_words(first, first.words)) : "";
}

std::string counts_in_all(const BrokenProperties& evidence) {
  std::vector<std::string> counts;
  for (const auto& [property, count] : evidence.counts) {
    const std::string words = property_words(property);
    const bool is_thing = property.ends_with("disagreement") || property.ends_with("fork") ||
                          property.ends_with("holder") || property == "lost write";
    counts.push_back(is_thing ? counted(count, words) : fmt::format("{} {}", count, words));
  }
  return listed(counts);
}

Sentence why_certain(const Verdict& verdict, const BrokenProperties& evidence) {
  const auto& [property, count] = evidence.counts.front();
  if (is_scripted(verdict)) {
    return "The script's `check_history` reported this. In total: " + counts_in_all(evidence) + ".";
  }
  if (property == "limit") {
    return {"All requests of the main phase count, including those made during faults."};
  }
  if (property == "disagreement") {
    return "These are final reads: writes had stopped, so all nodes must return the same result. "
           "In total: " +
           counts_in_all(evidence) + ".";
  }
  if (evidence.counts.size() == 1 && property == "lost") {
    if (are_losses_a_lower_bound(verdict)) {
      return {
          "More elements are missing than the dequeues with unknown outcomes can have taken. "
          "The history does not show which of them were lost.",
          indices_of(evidence.findings.front().operations), lost_marks};
    }
    return {
        fmt::format("No client removed {}, so {} must be present at the end, whatever the order of "
                    "the other operations.",
                    count == 1 ? "it" : "them", count == 1 ? "it" : fmt::format("all {}", count)),
        indices_of(evidence.findings.front().operations), lost_marks};
  }
  return "In total: " + counts_in_all(evidence) +
         ". Each is a violation on its own, whatever the order of the other operations.";
}

void draw(const BrokenProperties& evidence, const Report& report, Chapter& chapter) {
  for (const Finding& finding : evidence.findings) {
    if (finding.property == "lost") {
      chapter.chart_caption =
          "Lost elements: who acknowledged them, and when. Numbers refer to the steps of the "
          "explanation";
      chapter.chart = [report](const StepNumbers& steps) {
        return lost_chart(report.operations, report.record, steps);
      };
      return;
    }
    if (finding.property != "disagreement") continue;
    chapter.chart_caption = "Versions that never converged";
    chapter.chart = [&finding](const StepNumbers&) { return versions_chart(finding.operations); };
    return;
  }
}

// The other findings, a few of each property, and the first as a drawing.
void exhibit(const BrokenProperties& evidence, std::vector<DetailSection>& exhibits) {
  std::uint64_t all = 0;
  for (const auto& [property, count] : evidence.counts) all += count;
  std::map<std::string, std::size_t> told = {{evidence.findings.front().property, 1}};
  std::size_t shown_findings = 1;
  for (const Finding& finding : std::span(evidence.findings).subspan(1)) {
    if (shown_findings == max_findings || told[finding.property] == max_of_each) continue;
    ++told[finding.property];
    ++shown_findings;
    exhibits.push_back({"Also " + finding_words(finding, finding.words), operations_of(finding)});
  }
  if (all > shown_findings)
    exhibits.push_back({fmt::format("... and {} more", all - shown_findings)});
  const char* remark =
      evidence.reads_are_projected ? "Read results show only the relevant element." : "";
  if (!evidence.stands_alone_for.empty()) {
    exhibits.push_back(timeline_section(drawn_finding(evidence), remark));
  }
}

// Without [convergence], the final reads only wait until the replicas have been quiet for a while.
void note_unstated_convergence(const Verdict& verdict, const Finding& finding,
                               const RunRecord& record, Chapter& chapter) {
  const RunPlan& plan = record.plan;
  const bool is_eventual = (verdict.checker == "deleted" || verdict.checker == "durability") &&
                           plan.workload_options.text("promise", "") != "linearizable";
  if (!is_eventual || finding.property == "unexpected" || record.nodes.size() < 2 ||
      record.simulation || plan.convergence.count() > 0) {
    return;
  }
  chapter.false_alarms.push_back(
      {"Time", "only if the replicas need longer to agree than the final reads waited."});
  chapter.suggestions.emplace_back(
      "If the replicas may take longer to agree, state that under [convergence].");
}

std::string offset_words(std::int64_t milliseconds) {
  constexpr std::int64_t minute = 60'000;
  return milliseconds % minute == 0 ? fmt::format("{} min", milliseconds / minute)
                                    : seconds(std::chrono::milliseconds(milliseconds));
}

// Under last-write-wins, an earlier write beats a later one if its clock was ahead of the other's.
void explain_skewed_write(const Finding& finding, const RunRecord& record, Chapter& chapter) {
  if (finding.property != "lost write" && finding.property != "came back") return;
  std::vector<const Operation*> updates;
  for (const Operation& operation : finding.operations) {
    if (operation.f == "write" || operation.f == "delete") updates.push_back(&operation);
  }
  if (updates.size() != 2) return;
  const auto name_of = [](const Operation& update) {
    return update.f == "write" ? "write " + value_words(update.input) : std::string("the deletion");
  };
  std::int64_t lead_ms = 0;  // of the first update's clock over the second's
  std::vector<Sentence> skews;
  for (const Operation* update : updates) {
    for (const FaultRecord& fault : record.faults) {
      const bool is_active = fault.kind == "clock-jump" && fault.started <= ended_at(*update) &&
                             fault.ended.value_or(Time::max()) >= update->invoke_time &&
                             std::ranges::count(fault.targets, update->node) > 0;
      const std::int64_t offset = is_active ? fault.order.integer_or("offset_ms", 0) : 0;
      if (offset == 0) continue;
      lead_ms += update == updates.front() ? offset : -offset;
      skews.push_back(
          {fmt::format("When {} took {} at {}, its clock was {} {} (fault #{}).", update->node,
                       name_of(*update), seconds(update->invoke_time),
                       offset_words(std::abs(offset)), offset > 0 ? "ahead" : "behind", fault.id),
           {update->invoked_at}});
    }
  }
  const Duration gap = updates.back()->invoke_time - ended_at(*updates.front());
  if (std::chrono::milliseconds(lead_ms) <= gap) return;
  std::ranges::move(skews, std::back_inserter(chapter.steps));
  chapter.likely_cause = fmt::format(
      "By the wall clocks, {} came after {}. A store that keeps the update with the latest "
      "timestamp then discards the newer one.",
      name_of(*updates.front()), name_of(*updates.back()));
}

}  // namespace

std::string drawn_finding(const BrokenProperties& evidence) {
  if (evidence.stands_alone_for.empty() || evidence.findings.empty()) return "";
  std::vector<Operation> operations = evidence.findings.front().operations;
  for (Operation& operation : operations) operation.key.reset();  // there is only one
  return draw_test_case("check " + evidence.stands_alone_for, std::move(operations));
}

void explain_evidence(const BrokenProperties& evidence, const Verdict& verdict,
                      const Report& report, Chapter& chapter) {
  const Finding& first = evidence.findings.front();
  if (!is_scripted(verdict)) {
    chapter.headline = headline_of(verdict, evidence);
    chapter.likely_cause = likely_cause_of(evidence, verdict.checker);
  }
  chapter.operations = operations_of(first);
  const bool tells_loss = first.property == "lost" && evidence.reads_are_projected;
  if (tells_loss && !first.operations.empty() && has_times(first.operations.front())) {
    chapter.when = "the first at " + seconds(ended_at(first.operations.front()));
  }
  std::vector<std::string> told;  // one finding of each property, then it is enough
  for (const Finding& finding : evidence.findings) {
    std::ranges::copy(indices_of(finding.operations), std::back_inserter(chapter.others));
    if (std::ranges::count(told, finding.property) > 0) continue;
    if (!told.empty()) {
      std::ranges::copy(finding.operations, std::back_inserter(chapter.context_operations));
    }
    told.push_back(finding.property);
    if (finding.property == "lost" && evidence.reads_are_projected) {
      explain_loss(finding, chapter);
    } else if (finding.property == "lost write" ||
               (finding.property == "came back" && &finding == &first)) {
      // The headline has named the key.
      chapter.steps.push_back({capital(finding.words) + ".", indices_of(finding.operations)});
    } else {
      chapter.steps.push_back(
          {finding_words(finding, finding.words), indices_of(finding.operations)});
      if (finding.property == "disagreement") explain_deletions(finding, report, chapter);
    }
  }
  chapter.why_invalid = {why_certain(verdict, evidence)};
  if (evidence.reads_are_projected && evidence.stands_alone_for.empty()) {
    chapter.why_invalid.emplace_back("Read results show only the relevant element.");
  }
  if (report.record != nullptr) {
    chapter.faults = active_faults(*report.record, first.operations,
                                   period_of_loss(evidence, report.operations));
    if (first.property == "limit") chapter.faults.reset();  // it is about the whole main phase
    if (first.property == "out of bounds") explain_counter_drift(first, report, chapter);
    explain_initial_count(*report.record, chapter);
    if (verdict.checker == "unique-ids" && first.operations.size() > 1) {
      const auto pair = std::span(first.operations).first(2);  // later copies prove nothing more
      chapter.headline = capital(chapter.steps.front().text);
      const auto [earlier, later] = std::ranges::minmax(
          pair.front(), pair.back(), {}, [](const Operation& one) { return ended_at(one); });
      chapter.steps.front().text = fmt::format(
          "{} returned it at {}, and {} at {}.", earlier.node, seconds(ended_at(earlier)),
          earlier.node == later.node ? "again" : later.node, seconds(ended_at(later)));
      chapter.faults = active_faults(
          *report.record, pair, SuspectPeriod{pair.front().invoke_time, ended_at(pair.back())});
    }
  }
  chapter.false_alarms = possible_false_alarms(report, first.key, client_causes_of(verdict));
  if (report.record != nullptr) {
    explain_skewed_write(first, *report.record, chapter);
    note_unstated_convergence(verdict, first, *report.record, chapter);
  }
  if (!is_scripted(verdict)) draw(evidence, report, chapter);
  // What was seen inside the nodes of a simulation stands before what clients saw of it.
  DetailSection inside{"The internal state of the nodes"};
  for (std::size_t i = evidence.counts.size(); i < verdict.reasons.size(); ++i) {
    inside.items.emplace_back(verdict.reasons[i - evidence.counts.size()]);
  }
  if (!inside.items.empty()) chapter.details.push_back(std::move(inside));
  exhibit(evidence, chapter.details);
}

}  // namespace faultrig
