#include <fmt/format.h>

#include <algorithm>

#include "checkers/built_in_checks.hpp"
#include "checkers/history/shown_text.hpp"
#include "reports/escape.hpp"
#include "reports/message_chart.hpp"
#include "reports/page_drawings.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr std::size_t longest_caption = 300;
constexpr std::size_t most_followed = 2;  // what was missed, and the answer that missed it
constexpr Duration to_arrive = std::chrono::milliseconds(200);  // what was under way by then

MessageSubject subject_of(const BrokenInvariant& broken) {
  return {broken.what, broken.node, broken.at, {}, broken.events};
}

// The operation whose answer cannot be, and those just before it.
MessageSubject subject_of(const Chapter& chapter) {
  std::vector<Operation> operations = chapter.operations;
  const auto impossible = std::ranges::find(operations, chapter.impossible, &Operation::invoked_at);
  if (impossible != operations.end()) operations.erase(impossible + 1, operations.end());
  if (operations.size() > most_followed) {
    operations.erase(operations.begin(), operations.end() - most_followed);
  }
  MessageSubject subject;
  for (const Operation& each : operations) subject.until = std::max(subject.until, ended_at(each));
  subject.node = operations.empty() ? "" : operations.back().node;
  subject.operations = std::move(operations);
  return subject;
}

// What the node that is behind got is what counts.
MessageSubject subject_of(const ConvergenceRecord& convergence) {
  return {convergence.disagreement, convergence.behind, convergence.begun + convergence.within, {}};
}

std::string figure_of(const MessageLog& log, const MessageSubject& subject,
                      const std::string& caption, const std::string& broken) {
  const std::string chart = message_chart(choose_messages(log, subject), subject, broken);
  if (chart.empty()) return "";
  const bool has_legend = !subject.node.empty() && !log.messages().empty();
  const std::string legend = has_legend ? ". Blue: messages to and from " + subject.node : "";
  return fmt::format("<figure><figcaption>{}</figcaption>\n{}</figure>\n",
                     escape_markup(shown(caption, longest_caption) + legend), chart);
}

std::string figure_of(const MessageLog& log, const BrokenInvariant& broken,
                      const Chapter& chapter) {
  // In the chapter about the violation, the headline already says what it is.
  const std::string caption =
      chapter.checker == checks::invariants
          ? "What led to the violation"
          : fmt::format("{} the nodes: {}", words_for_sign(broken, chapter),
                        broken.headline.empty() ? without_asides(broken.what) : broken.headline);
  const bool is_rule = broken.property.starts_with("rule `");
  return figure_of(log, subject_of(broken), caption,
                   (is_rule ? "the rule" : broken.property) + " is violated");
}

// Each answer to a transaction may be right. It is their order that is impossible.
std::string_view words_for_answer(const Chapter& chapter) {
  return chapter.cycles.empty() ? "an impossible response" : "no order explains all responses";
}

}  // namespace

const BrokenInvariant* first_sign(const Report& report) {
  if (report.record == nullptr) return nullptr;
  const auto& all = report.record->broken_invariants;
  const auto cause = std::ranges::find(all, false, &BrokenInvariant::is_about_answer);
  return cause == all.end() ? nullptr : &*cause;
}

std::string_view words_for_sign(const BrokenInvariant& sign, const Chapter& told) {
  const bool is_first = told.operations.empty() || sign.at <= ended_at(told.operations.back());
  return is_first ? "First sign inside" : "Inside";
}

std::string messages_figure(const Report& report, const Chapter& chapter, bool is_first) {
  if (chapter.validity != Validity::invalid) return "";
  if (report.messages == nullptr) {
    const BrokenInvariant* broken = first_sign(report);
    const bool has_events =
        chapter.checker == checks::invariants && broken != nullptr && !broken->events.empty();
    return has_events ? figure_of(MessageLog(Time{}), *broken, chapter) : "";
  }
  const MessageLog& log = *report.messages;
  const BrokenInvariant* cause = first_sign(report);
  if (is_first && cause != nullptr) return figure_of(log, *cause, chapter);
  const auto* record = report.record;
  if (chapter.checker == checks::convergence && record != nullptr && record->convergence &&
      !record->convergence->reached) {
    const MessageSubject subject = subject_of(*record->convergence);
    return figure_of(log, subject, "Related messages: " + subject.words,
                     "the nodes never converged");
  }
  if (!chapter.operations.empty()) {
    const MessageSubject subject = subject_of(chapter);
    return figure_of(log, subject, "Related messages between clients and nodes",
                     std::string(words_for_answer(chapter)));
  }
  if (record == nullptr) return "";
  // The cause stands in the first story already.
  const auto& broken = record->broken_invariants;
  const bool is_told = cause != nullptr || chapter.checker != checks::invariants || broken.empty();
  return is_told ? "" : figure_of(log, broken.front(), chapter);
}

std::optional<Time> messages_wanted_until(const Report& report) {
  if (report.validity != Validity::invalid) return std::nullopt;
  const std::vector<Chapter> chapters = tell(report).chapters;
  std::optional<Time> until;
  if (const BrokenInvariant* cause = first_sign(report)) until = cause->at;
  for (const Chapter& chapter : chapters) {
    if (chapter.validity != Validity::invalid || chapter.operations.empty()) continue;
    until = std::max(until, std::optional(subject_of(chapter).until));
  }
  if (report.record != nullptr) {
    const auto& broken = report.record->broken_invariants;
    if (!until && !broken.empty()) until = broken.front().at;
    const auto& convergence = report.record->convergence;
    if (convergence && !convergence->reached) until = convergence->begun + convergence->within;
  }
  if (until) *until += to_arrive;
  return until;
}

}  // namespace faultrig
