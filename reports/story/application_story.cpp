#include "reports/story/application_story.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "checkers/history/shown_text.hpp"
#include "checkers/invariants/applications.hpp"
#include "reports/story/chapters.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

// Other requests were in flight too, so a reply cannot be tied to this one. The first that was lost
// on each link after the request was sent is the likeliest.
void add_lost_replies(const RunRecord& record, const Operation& operation,
                      std::vector<Sentence>& steps) {
  const auto is_node = [&](const std::string& host) {
    return std::ranges::count(record.nodes, host, &NodeRecord::name) > 0;
  };
  const int worker = static_cast<int>(operation.process % std::max(record.plan.clients, 1));
  const std::string own_host = fmt::format("c{}", worker % std::max(record.plan.nodes, 1) + 1);
  for (const FaultRecord& fault : record.faults) {
    const auto first = std::ranges::find_if(fault.lost_replies, [&](const LostReply& reply) {
      const bool is_to_client =
          reply.from == operation.node && reply.to == own_host && operation.outcome != Outcome::ok;
      return (reply.to == operation.node || is_to_client) && reply.at >= operation.invoke_time &&
             reply.at <= ended_at(operation);
    });
    if (first == fault.lost_replies.end()) continue;
    steps.push_back({fmt::format("At {}, {} answered a request of {}, but the reply was lost "
                                 "(fault #{}).",
                                 seconds(first->at), first->from,
                                 is_node(first->to) ? first->to : "that client", fault.id),
                     {operation.invoked_at}});
  }
}

// An error such as "crash: status 503: ..." begins with our own classification.
std::string outcome_of_attempt(const Operation& attempt) {
  const std::string at = seconds(ended_at(attempt));
  if (attempt.outcome == Outcome::ok) return fmt::format("{} accepted it at {}", attempt.node, at);
  std::string error = attempt.error.value_or("");
  if (const std::size_t colon = error.find(": "); colon != error.npos) error.erase(0, colon + 2);
  return fmt::format("at {} it {} ({})", at,
                     attempt.outcome == Outcome::fail ? "failed" : "ended with an unknown outcome",
                     shown(error, 100));
}

void explain_attempts(const RunRecord& record, const BrokenProperties::Finding& finding,
                      Chapter& chapter) {
  const std::span attempts = std::span(finding.operations).first(finding.operations.size() - 1);
  const std::string element = value_words(attempts.front().input);
  std::vector<Sentence>& steps = chapter.steps = {};
  for (const Operation& attempt : attempts) {
    const bool is_first = &attempt == &attempts.front();
    std::string sent =
        fmt::format("At {}, a client {} request {} {} {}", seconds(attempt.invoke_time),
                    is_first ? "sent" : "retried", element, is_first ? "to" : "on", attempt.node);
    std::vector<Sentence> lost;
    add_lost_replies(record, attempt, lost);
    if (lost.empty()) {
      steps.push_back(
          {fmt::format("{}, and {}.", sent, outcome_of_attempt(attempt)), {attempt.invoked_at}});
      continue;
    }
    steps.push_back({sent + ".", {attempt.invoked_at}});
    steps.insert(steps.end(), lost.begin(), lost.end());
    std::string outcome = outcome_of_attempt(attempt);
    if (attempt.outcome != Outcome::ok) outcome = capital(std::move(outcome));
    steps.push_back({outcome + ".", {attempt.invoked_at}});
  }
  const Operation& read = finding.operations.back();
  const std::size_t count = read.output.as_list().size();
  steps.push_back({fmt::format("At {}, a read from {} {}.", seconds(read.invoke_time), read.node,
                               count == 0   ? fmt::format("still did not show {}", element)
                               : count == 1 ? fmt::format("showed {}", element)
                               : count == 2 ? fmt::format("showed {} twice", element)
                                            : fmt::format("showed {} {} times", element, count)),
                   {read.invoked_at}});
  chapter.when = "at " + seconds(attempts.front().invoke_time);
  // A lost request may have waited for a while in the application.
  const Time end = ended_at(attempts.back()) + std::chrono::seconds(count == 0 ? 2 : 0);
  Operation period = attempts.front();
  period.complete_time = end;
  chapter.in_force = active_faults(record, std::span(&period, 1));
  if (finding.property != "duplicated") return;
  chapter.pitfall =
      attempts.size() < count
          ? "The application retried a write whose reply was lost. Such a write may have taken "
            "effect, so it must be idempotent."
          : "An attempt took effect although it did not succeed, and the retry was not recognized. "
            "Store the idempotency key in the same transaction as the effect.";
}

std::string application_pitfall(const Verdict& verdict, const std::string& property) {
  if (property == "lost") {
    return "This often comes from work that is marked as done before its effect is confirmed, such "
           "as an outbox row that is deleted before it is published.";
  }
  if (property == "applied-but-rejected") {
    return "A status such as 400 or 409 promises that nothing happened. After a timeout, the "
           "outcome is unknown.";
  }
  if (verdict.checker == "unique-ids" || verdict.checker == "fencing") {
    return "This often comes from a lock that expired while its holder was paused or waiting. The "
           "database must reject the late write, for example by a fencing token.";
  }
  if (verdict.checker == freshness_check || verdict.checker == "linearizable") {
    return "Stale values often come from a cache invalidation that failed, or that raced with a "
           "read. A write that timed out may also arrive after a later one.";
  }
  if (property == "duplicated" || verdict.checker == "counter") {
    return "This often comes from a write that is retried after its reply was lost.";
  }
  return "";
}

}  // namespace

bool is_application(const RunRecord& record) {
  return std::ranges::any_of(record.nodes,
                             [](const NodeRecord& one) { return !one.service.empty(); });
}

void explain_for_application(const Report& report, const Verdict& verdict, Chapter& chapter) {
  if (report.record == nullptr || verdict.validity != Validity::invalid) return;
  const RunRecord& record = *report.record;
  const auto* const broken = std::get_if<BrokenProperties>(&verdict.evidence);
  const BrokenProperties::Finding* const finding =
      broken == nullptr || broken->findings.empty() ? nullptr : &broken->findings.front();
  const bool has_attempts =
      verdict.checker == exactly_once_check || verdict.checker == delivery_check;
  if (!has_attempts && verdict.checker != freshness_check && !is_application(record)) return;
  chapter.pitfall = application_pitfall(verdict, finding != nullptr ? finding->property : "");
  if (finding != nullptr && (has_attempts || verdict.checker == freshness_check)) {
    const std::uint64_t count = broken->counts.front().second;
    // What all such findings have in common follows a semicolon.
    chapter.headline = capital(shown(finding->words.substr(0, finding->words.find("; ")), 200));
    if (finding->key) chapter.headline += " on key " + value_words(*finding->key);
    if (count > 1) chapter.headline += fmt::format(", one of {} such cases", count);
    if (has_attempts) return explain_attempts(record, *finding, chapter);
    chapter.steps.clear();
    for (const Operation& one : finding->operations) chapter.steps.push_back(fate_of(one));
    const auto from_newer = std::span(finding->operations).last(2);
    chapter.in_force = active_faults(record, from_newer);
    return;
  }
  constexpr std::size_t max_steps = 10;
  for (const Operation& operation : chapter.operations) {
    if (chapter.ties.empty() && chapter.steps.size() < max_steps && !only_reads(operation)) {
      add_lost_replies(record, operation, chapter.steps);
    }
  }
}

}  // namespace faultrig
