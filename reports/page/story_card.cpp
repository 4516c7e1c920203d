#include "reports/page/story_card.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/built_in_checks.hpp"
#include "checkers/history/shown_text.hpp"
#include "reports/chart.hpp"
#include "reports/cycle_graph.hpp"
#include "reports/page/close_up_chart.hpp"
#include "reports/page/frame.hpp"
#include "reports/page/message_chart.hpp"
#include "reports/story/advice.hpp"
#include "reports/story/sent_requests.hpp"
#include "reports/story/transaction_story.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr std::size_t max_hint_size = 2000;
constexpr std::size_t max_headline_size = 200;
constexpr std::size_t longest_told_line = 600;
constexpr std::size_t max_rows_above = 10;  // of a drawing that stands above the command

// Lists with more than `most` lines open with these, so that the first screen has all parts.
struct Folding {
  std::size_t most, head, tail;
};
constexpr Folding steps_folding = {10, 3, 3};
constexpr Folding reasons_folding = {5, 3, 1};
constexpr Folding faults_folding = {3, 3, 0};

// A line that speaks of operations is a link to the first of them, and knows them all.
std::string line_item(const Sentence& line) {
  const std::string text = markup_with_code(shown(capital(line.text), longest_told_line));
  if (line.operations.empty()) return "<li>" + text + "</li>\n";
  return fmt::format("<li data-ops='{}'{}><a href='#op={}'>{}</a></li>\n",
                     fmt::join(line.operations, " "),
                     line.marks.empty() ? "" : fmt::format(" data-marks='{}'", line.marks),
                     line.operations.front(), text);
}

// `css` says where it stands on a narrow screen.
std::string part(std::string_view css, std::string_view title, const std::string& body) {
  return fmt::format("<div class='part {}'><h3>{}</h3>\n{}</div>\n", css, title, body);
}

std::string list(std::string_view tag, std::span<const Sentence> lines, std::size_t from,
                 std::size_t to) {
  if (from == to) return "";
  const bool goes_on = tag == "ol" && from > 0;
  std::string text = goes_on ? fmt::format("<ol start='{}'>", from + 1) : fmt::format("<{}>", tag);
  for (const Sentence& line : lines.subspan(from, to - from)) text += line_item(line);
  return text + fmt::format("</{}>\n", tag);
}

std::string lines_part(std::string_view css, std::string_view title, std::string_view tag,
                       std::span<const Sentence> lines, const Folding& folding) {
  if (lines.empty()) return "";
  const std::size_t all = lines.size();
  if (all <= folding.most) return part(css, title, list(tag, lines, 0, all));
  const std::size_t head = folding.head, last = all - folding.tail;
  return part(css, title,
              list(tag, lines, 0, head) +
                  fmt::format("<details><summary>{} more</summary>{}</details>\n", last - head,
                              list(tag, lines, head, last)) +
                  list(tag, lines, last, all));
}

std::string doubts_part(const std::vector<FalseAlarm>& doubts) {
  std::string text;
  for (const FalseAlarm& doubt : doubts) {
    text += fmt::format("<li><b>{}</b>: {}</li>\n", escape_markup(doubt.topic),
                        markup_with_code(doubt.answer));
  }
  return text.empty() ? text
                      : part("doubtful", "Could it be a false alarm?",
                             "<ul class='doubts'>" + text + "</ul>\n");
}

std::string paragraphs(const std::vector<std::string>& sentences) {
  std::string text;
  for (const std::string& sentence : sentences) {
    text += "<p>" + markup_with_code(shown(sentence, max_hint_size)) + "</p>\n";
  }
  return text;
}

std::string decided_part(const Report& report) {
  if (report.record == nullptr || report.record->decided_by.empty()) return "";
  return part("alike", "What triggered it", paragraphs(report.record->decided_by));
}

// What the failure looks like, and what was planted; else what it often comes from.
std::string hints_part(const Report& report, const Chapter& chapter) {
  const RunRecord* const record = report.record;
  if (record != nullptr && has_better_cause(*record)) {
    return part("alike", "Likely cause", paragraphs(record->hints));
  }
  std::string text;
  if (!chapter.likely_cause.empty())
    text = part("alike", "Likely cause", paragraphs({chapter.likely_cause}));
  if (record == nullptr || record->hints.empty()) return text;
  return text + part("alike", "Notes", paragraphs(record->hints));
}

std::string title_of(const Chapter& chapter, bool is_first) {
  if (is_first) return "<h2 class='unseen'>Explanation</h2>\n";  // for who goes by headings
  std::string headline = chapter.headline;
  const bool is_broken = chapter.validity == Validity::invalid;
  if (headline.empty() && is_broken && !chapter.steps.empty()) {
    headline = shown(without_asides(chapter.steps.front().text), max_headline_size);
  }
  return fmt::format("<h2><span class='word {}'>{}</span> {}{}</h2>\n", to_string(chapter.validity),
                     verdict_word(chapter.validity), escape_markup(check_title(chapter.checker)),
                     headline.empty() ? "" : ": " + escape_markup(headline));
}

std::vector<Sentence> faults_of(const Chapter& chapter) {
  if (!chapter.faults) return {};
  if (chapter.faults->empty()) return {"No fault was active at that time."};
  std::vector<Sentence> lines;
  for (const ActiveFault& fault : *chapter.faults) {
    lines.emplace_back(fault.description + "." + (fault.remark.empty() ? "" : " " + fault.remark));
  }
  return lines;
}

// The words that tell it, one below the other.
std::string words_of(const Chapter& chapter) {
  const bool is_broken = chapter.validity == Validity::invalid;
  std::string text;
  if (!chapter.guarantee.empty()) {
    text = part("promise", "The guarantee", "<p>" + escape_markup(chapter.guarantee) + "</p>\n");
  }
  if (!chapter.excerpt.empty()) {
    const std::string lines = fmt::format("{}", fmt::join(chapter.excerpt, "\n"));
    text += part("steps", "Where", "<pre tabindex='0'>" + escape_markup(lines) + "</pre>\n");
  }
  text += lines_part("steps", is_broken ? "What happened" : "Why it is unknown", "ol",
                     chapter.steps, steps_folding);
  text +=
      lines_part("certain", "Why this is a violation", "ul", chapter.why_invalid, reasons_folding);
  text += lines_part("certain", "What to try", "ul", chapter.suggestions, steps_folding);
  text += lines_part("force", chapter.are_faults_earlier ? "Faults before that" : "Active faults",
                     "ul", faults_of(chapter), faults_folding);
  return is_broken ? text + doubts_part(chapter.false_alarms) : text;
}

std::string figure(std::string_view caption, const std::string& picture,
                   std::string_view css = "") {
  if (picture.empty()) return "";
  return fmt::format("<figure{}><figcaption>{}</figcaption>\n{}</figure>\n",
                     css.empty() ? "" : fmt::format(" class='{}'", css), escape_markup(caption),
                     picture);
}

// The first step that tells of an operation.
StepNumbers numbers_of(const Chapter& chapter) {
  StepNumbers numbers;
  for (std::size_t i = 0; i < chapter.steps.size(); ++i) {
    if (!chapter.steps[i].marks.empty()) continue;
    for (const std::int64_t event : chapter.steps[i].operations) numbers.try_emplace(event, i + 1);
  }
  return numbers;
}

std::string close_up(const Report& report, const Chapter& chapter) {
  std::vector<Operation> drawn = chapter.operations;
  for (const Operation& operation : chapter.context_operations) {
    const bool is_drawn =
        std::ranges::count(drawn, operation.invoked_at, &Operation::invoked_at) > 0;
    if (!is_drawn) drawn.push_back(operation);
  }
  std::ranges::stable_sort(drawn, {}, &Operation::invoked_at);
  const ActiveFaults* faults = chapter.faults ? &*chapter.faults : nullptr;
  const std::string picture =
      close_up_chart(drawn, chapter.impossible, faults, chapter.labels, chapter.order_edges);
  std::string caption = "The operations that prove it, in order";
  if (!chapter.order_edges.empty()) {
    caption = "The same steps. Blue arrows: what was read; red, dashed: what was missed";
  } else if (report.record != nullptr) {
    caption += ": process and node; shaded: active faults";
  }
  if (picture.find("class='gap'") != std::string::npos) caption += "; dotted: skipped time";
  return figure(caption, picture + narrow_close_up_chart(drawn, chapter.impossible, faults,
                                                         chapter.labels, chapter.order_edges));
}

constexpr std::size_t max_caption_size = 300;
constexpr std::size_t max_followed = 2;  // what was missed, and the answer that missed it
constexpr Duration to_arrive = std::chrono::milliseconds(200);  // what was under way by then

MessageSubject subject_of(const BrokenInvariant& broken) {
  return {broken.what, broken.node, broken.at, {}, broken.events};
}

// The operation whose answer cannot be, and those just before it.
MessageSubject subject_of(const Chapter& chapter) {
  std::vector<Operation> operations = chapter.operations;
  const auto impossible = std::ranges::find(operations, chapter.impossible, &Operation::invoked_at);
  if (impossible != operations.end()) operations.erase(impossible + 1, operations.end());
  if (operations.size() > max_followed) {
    operations.erase(operations.begin(), operations.end() - max_followed);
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
                     escape_markup(shown(caption, max_caption_size) + legend), chart);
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

std::string repeat_part(const Report& report) {
  if (report.record == nullptr || report.record->repeat_with.empty()) return "";
  const WayOn way = way_to_repeat(report);
  const std::string remark = way.remark.empty() ? "" : "<p>" + escape_markup(way.remark) + "</p>\n";
  return part("again", way.is_exact ? "Reproduce it" : "Try to reproduce it",
              remark + command_line("repeat", way.command));
}

std::string open_questions_part(const Report& report) {
  if (report.record == nullptr || report.validity != Validity::valid) return "";
  std::string items;
  for (const std::string& remark : remarks_on_valid(report)) {
    items += "<li>" + markup_with_code(shown(capital(remark), max_hint_size)) + "</li>\n";
  }
  const std::optional<WayOn> more = way_to_be_surer(report);
  if (more) items += "<li>" + escape_markup(more->remark) + "</li>\n";
  if (items.empty()) return "";
  return part("alike", "What this run does not show",
              "<ul>" + items + "</ul>\n" + (more ? command_line("surer", more->command) : ""));
}

std::string story_card(const Report& report, const Chapter& chapter, bool is_first) {
  std::string words = words_of(chapter);
  std::string beside = is_first ? repeat_part(report) : "";
  if (is_first) words += decided_part(report) + hints_part(report, chapter);
  std::vector<std::string> drawings = drawings_of(report, chapter);
  drawings.push_back(messages_figure(report, chapter, is_first));
  // A low drawing stands at the top. A high one would push the command off the first screen.
  const bool is_low = chapter.operations.size() <= max_rows_above;
  if (is_low) beside = drawings.front() + beside;
  for (std::size_t i = is_low ? 1 : 0; i < drawings.size(); ++i) beside += drawings[i];
  return fmt::format(
      "<section class='story' aria-label='{}'>\n{}{}{}</section>\n", escape_markup(chapter.checker),
      title_of(chapter, is_first),
      beside.empty() ? words
                     : fmt::format("<div class='columns'><div>\n{}</div><div>\n{}</div></div>\n",
                                   words, beside),
      sent_requests_html(report, chapter));
}

std::vector<std::string> drawings_of(const Report& report, const Chapter& chapter) {
  if (chapter.chart) {
    std::string chart = figure(chapter.chart_caption, chapter.chart(numbers_of(chapter)));
    if (!chart.empty()) return {std::move(chart)};
  }
  std::vector<std::string> pictures = {close_up(report, chapter)};
  // The chapter tells the first anomaly. The cycles of the others are folded.
  for (const NotIsolated::Anomaly& anomaly : chapter.cycles) {
    const std::string graph = cycle_graph(anomaly);
    if (graph.empty()) continue;
    if (&anomaly == &chapter.cycles.front()) {
      pictures.push_back(figure(anomaly_title(anomaly), graph, "graph"));
      continue;
    }
    pictures.push_back(
        fmt::format("<details><summary>Also found: {}, with its own T1 and T2</summary>\n<figure "
                    "class='graph'>{}</figure></details>\n",
                    escape_markup(anomaly_title(anomaly)), graph));
  }
  return pictures;
}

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
    return figure_of(log, subject, "Related messages: " + subject.description,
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
