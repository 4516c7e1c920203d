// Renders an explanation as plain text, for the terminal, story.txt and JUnit.
#include "reports/story/story.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/history/shown_text.hpp"
#include "reports/story/chapters.hpp"
#include "reports/story/operation_text.hpp"
#include "reports/story/sent_requests.hpp"
#include "reports/story/unanswered.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr std::size_t max_faults = 8;

// Wraps a list item, with `mark` before its first line and a hanging indent.
std::string render_item(const std::string& mark, std::string_view text) {
  return mark + wrapped(text, std::string(mark.size(), ' ')).substr(mark.size());
}

std::string render_items(const std::vector<Sentence>& sentences, const std::string& mark) {
  std::string text;
  for (const Sentence& sentence : sentences) text += render_item(mark, sentence.text);
  return text;
}

// Renders the steps: as bulleted reasons without a headline, and otherwise as a narrative, which is
// numbered if a drawing refers to it.
std::string render_steps(const Chapter& chapter) {
  std::string excerpt;
  for (const std::string& line : chapter.excerpt) excerpt += "    " + line + "\n";
  if (chapter.headline.empty()) return render_items(chapter.steps, "  - ") + excerpt;
  std::string text = chapter.headline + "\n\n" + excerpt + (excerpt.empty() ? "" : "\n");
  for (std::size_t i = 0; i < chapter.steps.size(); ++i) {
    text += render_item(chapter.order_edges.empty() ? "  " : fmt::format("  {}. ", i + 1),
                        chapter.steps[i].text);
  }
  return text;
}

std::string render_faults(const Chapter& chapter) {
  if (!chapter.faults) return "";
  const ActiveFaults& faults = *chapter.faults;
  if (faults.empty()) return "\nNo fault was active at that time.\n";
  std::string text =
      chapter.are_faults_earlier ? "\nFaults before that\n" : "\nActive faults at that time\n";
  const std::size_t count = std::min(faults.size(), max_faults);
  for (const ActiveFault& fault : std::span(faults).first(count)) {
    text += "  " + wrapped(fault.description, "     ").substr(5);
    if (!fault.remark.empty()) text += wrapped(fault.remark, "     ");
  }
  if (count < faults.size()) text += fmt::format("  ... and {} more\n", faults.size() - count);
  return text;
}

std::string render_proof(const Chapter& chapter) {
  std::string text;
  if (!chapter.operations.empty()) {
    text = "\nThe operations that prove it\n" +
           format_operations_table(chapter.operations, chapter.label_prefix);
  } else if (!chapter.why_invalid.empty()) {
    text = "\n";
  }
  return text + render_items(chapter.why_invalid, "  ");
}

std::string render_section(const DetailSection& section, std::string_view numbered) {
  std::string text =
      "\n" + wrapped(section.title, "") + format_operations_table(section.operations, numbered);
  if (!section.sentence.empty()) text += wrapped(section.sentence, "  ");
  text += render_items(section.items, section.sentence.empty() ? "  " : "    ");
  return section.drawing.empty() ? text : text + "\n" + section.drawing;
}

std::string render_chapter(const Report& report, const Chapter& chapter) {
  std::string text =
      fmt::format("{}: {}\n", verdict_word(chapter.validity), check_title(chapter.checker)) +
      render_steps(chapter) + render_faults(chapter) + render_proof(chapter) +
      sent_requests_text(report, chapter);
  for (const DetailSection& section : chapter.details)
    text += render_section(section, chapter.label_prefix);
  if (chapter.suggestions.empty()) return text;
  return text + "\nWhat to try\n" + render_items(chapter.suggestions, "  ");
}

std::string render_footer(const RunRecord& record) {
  std::string text;
  for (const std::string& sentence : record.decided_by) text += wrapped(sentence, "");
  for (const std::string& hint : record.hints) text += wrapped(hint, "");
  if (!record.plan.bugs.empty()) {
    text += wrapped(fmt::format("Bugs planted in this run: {}.", listed(record.plan.bugs)), "");
  }
  if (!record.repeat_with.empty()) text += "Reproduce with: " + record.repeat_with + "\n";
  return text.empty() ? text : "\n" + text;
}

}  // namespace

std::string story(const Report& report) { return story(report, tell(report)); }

std::string story(const Report& report, const Story& explanation) {
  std::string text;
  for (const Chapter& chapter : explanation.chapters) {
    text += (text.empty() ? "" : "\n") + render_chapter(report, chapter);
  }
  if (report.validity == Validity::valid) {
    const std::string unanswered = fault_free_timeouts_warning(report);
    text = "VALID: " + valid_run_summary(report) + "\n";
    if (!unanswered.empty()) text += wrapped(unanswered + ".", "");
  }
  if (!explanation.caveat.empty()) text += wrapped(explanation.caveat, "");
  if (report.record != nullptr && report.validity != Validity::valid) {
    if (!has_better_cause(*report.record) && !explanation.chapters.empty() &&
        !explanation.chapters.front().likely_cause.empty()) {
      text += "\nLikely cause\n" + wrapped(explanation.chapters.front().likely_cause, "  ");
    }
    text += render_footer(*report.record);
  }
  return visible(text);  // escapes untrusted text from any source
}

}  // namespace faultrig
