#include "reports/first_screen.hpp"
#include "reports/story/crash_story.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>

#include "checkers/built_in_checks.hpp"
#include "checkers/history/shown_text.hpp"
#include "reports/hours.hpp"
#include "reports/messages.hpp"
#include "reports/story/advice.hpp"
#include "reports/text.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr std::size_t label_width = 15;
constexpr std::size_t max_steps = 10;  // of the story
constexpr std::size_t max_active = 3;  // in force at that time
constexpr std::size_t max_others = 3;  // verdicts beside the one that leads
constexpr std::size_t max_warnings = 3;
constexpr std::size_t max_kinds = 5;  // of faults
constexpr std::size_t max_remark_size = 400;

class ScreenText {
 public:
  explicit ScreenText(std::size_t width) : width_(std::max<std::size_t>(width, 40)) {}

  void line(const std::string& text) { text_ += text + "\n"; }
  void paragraph(std::string_view text, std::size_t indent) {
    text_ += visible(wrapped(visible_line(text), std::string(indent, ' '), width_));
  }
  // The label stands in front of the first line only.
  void entry(std::string_view label, std::string_view text) {
    const std::string lines =
        visible(wrapped(shown(text, max_remark_size), std::string(label_width, ' '), width_));
    text_ += fmt::format("  {:<13}{}", label, lines.substr(std::min(label_width, lines.size())));
  }
  // Commands are never broken: they are copied.
  void command(const NextStep& step) {
    text_ += fmt::format("  {:<13}{}\n", step.label, visible(step.command));
    if (!step.remark.empty()) paragraph(step.remark, label_width);
  }
  std::string take() { return std::move(text_); }

 private:
  std::size_t width_;
  std::string text_;
};

template <typename List>
std::string hidden_words(const List& list, std::size_t most) {
  return list.size() > most ? fmt::format("... and {} more", list.size() - most) : "";
}

// Apart from the case of the first letter.
bool says_the_same(std::string_view lead, std::string_view step) {
  return lead.size() == step.size() && !lead.empty() && lead.substr(1) == step.substr(1);
}

void print_chapter(const Chapter& chapter, std::string_view lead, ScreenText& text) {
  if (!chapter.excerpt.empty()) text.line("");
  for (const std::string& line : chapter.excerpt) text.line("    " + visible_line(line));
  // The headline may be the first step. A list of short, independent reasons is still printed in
  // full.
  constexpr std::size_t max_repeated_length = 160;
  const bool is_list = chapter.steps.size() > 1 && chapter.validity == Validity::invalid &&
                       !checks::is_about_liveness(chapter.checker) &&
                       lead.size() <= max_repeated_length;
  const bool has_lead =
      !chapter.steps.empty() && !is_list && says_the_same(lead, chapter.steps[0].text);
  if (!has_lead || chapter.steps.size() > 1) text.line("");
  for (std::size_t i = has_lead ? 1 : 0; i < chapter.steps.size() && i < max_steps; ++i) {
    text.paragraph(chapter.steps[i].text, 2);
  }
  const std::string hidden = hidden_words(chapter.steps, max_steps);
  if (!hidden.empty()) text.paragraph(hidden, 2);
  text.line("");
  if (chapter.faults) {
    const ActiveFaults& faults = *chapter.faults;
    if (faults.empty()) text.entry("active fault", "none at that time");
    const std::string_view label = chapter.are_faults_earlier ? "prior fault" : "active fault";
    for (std::size_t i = 0; i < faults.size() && i < max_active; ++i) {
      text.entry(i == 0 ? label : "", faults[i].description);
    }
    const std::string hidden_faults = hidden_words(faults, max_active);
    if (!hidden_faults.empty()) text.entry("", hidden_faults);
  }
  for (std::size_t i = 0; i < chapter.suggestions.size(); ++i) {
    text.entry(i == 0 ? "what to try" : "", chapter.suggestions[i].text);
  }
}

// Those that are not valid, beside the first.
void print_others(const Report& report, const Story& told, ScreenText& text) {
  const std::string leading = told.chapters.empty() ? "" : told.chapters.front().checker;
  std::size_t count = 0;
  for (const Verdict& verdict : report.verdicts) {
    if (verdict.validity == Validity::valid || verdict.checker == leading) continue;
    if (count++ >= max_others) continue;
    const std::string why = verdict.reasons.empty() ? "" : "; " + verdict.reasons.front();
    text.entry(count == 1 ? "also" : "", fmt::format("{}: {}{}", verdict_word(verdict.validity),
                                                     check_title(verdict.checker), why));
  }
  if (count > max_others) text.entry("", fmt::format("... and {} more", count - max_others));
}

std::string names_of_checks(const Report& report) {
  std::vector<std::string> names;
  for (const Verdict& verdict : report.verdicts) names.push_back(check_title(verdict.checker));
  return listed(names);
}

std::string operation_counts(const Report& report) {
  OutcomeCounts all;
  for (const auto& [kind, counts] : count_outcomes(report.operations)) {
    all.ok += counts.ok;
    all.fail += counts.fail;
    all.info += counts.info;
  }
  return fmt::format("{}: {} ok, {} failed, {} unknown", report.operations.size(), all.ok, all.fail,
                     all.info);
}

// "14 struck, 11 took effect: 6 power-all, 4 jam and 1 kill-leader", the most frequent first.
std::string fault_counts(const RunRecord& record) {
  std::map<std::string, std::size_t> kinds;
  std::size_t effective = 0;
  for (const FaultRecord& fault : record.faults) {
    if (!fault.took_effect) continue;
    ++effective;
    ++kinds[fault.kind];
  }
  if (record.faults.empty()) return "none";
  std::vector<std::pair<std::string, std::size_t>> sorted(kinds.begin(), kinds.end());
  std::ranges::stable_sort(sorted, std::greater(), &std::pair<std::string, std::size_t>::second);
  std::vector<std::string> parts;
  for (std::size_t i = 0; i < sorted.size() && i < max_kinds; ++i) {
    parts.push_back(fmt::format("{} {}", sorted[i].second, sorted[i].first));
  }
  if (sorted.size() > max_kinds) parts.emplace_back("others");
  return fmt::format("{} injected, {} took effect{}{}", record.faults.size(), effective,
                     parts.empty() ? "" : ": ", parts.empty() ? "" : listed(parts));
}

void print_run(const Report& report, std::string_view lead, ScreenText& text) {
  const RunRecord& record = *report.record;
  if (record.dropped) text.entry("", dropped_words(*record.dropped));
  if (!record.unasked_services.empty()) {
    text.entry("no clients", listed(record.unasked_services));
  }
  text.entry("faults", fault_counts(record));
  if (!record.crash_sites.empty())
    text.entry("crash sites", crash_site_summary(record.crash_sites));
  // A system that spreads news is checked by how many messages it takes, and how long.
  const std::vector<std::string> figures = message_words(report);
  for (std::size_t i = 0; i < figures.size() && figures.size() > 1; ++i) {
    text.entry(i == 0 ? "messages" : "", figures[i]);
  }
  if (record.environment_error && !says_the_same(lead, record.environment_error->message)) {
    text.entry("error", record.environment_error->message);
  }
  if (record.interrupted) text.entry("interrupted", record.interrupted.why);
  if (!record.saw_enough.empty()) text.entry("ended early", record.saw_enough);
  const std::vector<std::string> warnings = warnings_of(record);
  for (std::size_t i = 0; i < warnings.size() && i < max_warnings; ++i) {
    text.entry(i == 0 ? "warnings" : "", warnings[i]);
  }
  const std::string hidden = hidden_words(warnings, max_warnings);
  if (!hidden.empty()) text.entry("", hidden);
  for (const std::string& sentence : record.decided_by) text.entry("cause", sentence);
  const bool is_valid = report.validity == Validity::valid;
  for (const std::string& hint : is_valid ? remarks_on_valid(report) : record.hints) {
    text.entry("hint", hint);
  }
}

}  // namespace

std::string first_screen(const Report& report, const Story& told, const Screen& screen) {
  ScreenText text(screen.width);
  const std::string verdict = painted(report.validity, screen.colour);
  const bool has_error = report.validity == Validity::unknown && report.record != nullptr &&
                         report.record->environment_error;
  if (has_error) {  // every checker would only say that the history is incomplete
    text.line(verdict + ": the run could not " +
              (report.operations.empty() ? "start" : "be completed"));
    text.paragraph(told.lead, 0);
    text.line("");
  } else if (report.validity == Validity::valid || told.chapters.empty()) {
    text.line(verdict + "  " + visible_line(told.lead));
    if (!told.caveat.empty()) text.paragraph(told.caveat, 0);
    text.line("");
    text.entry("checks", names_of_checks(report));
  } else {
    const bool was_interrupted = report.validity == Validity::unknown && report.record != nullptr &&
                                 report.record->interrupted.cause == StopCause::signal;
    text.line(verdict + ": " +
              (was_interrupted ? "the run was not completed"
                               : visible_line(check_title(told.chapters.front().checker))));
    if (!told.caveat.empty()) text.paragraph(told.caveat, 0);
    text.paragraph(told.lead, 0);
    print_chapter(told.chapters.front(), told.lead, text);
    const std::string& pitfall = told.chapters.front().likely_cause;
    if (!pitfall.empty() && (report.record == nullptr || !has_better_cause(*report.record))) {
      text.entry("likely cause", pitfall);
    }
    print_others(report, told, text);
  }
  if (report.record != nullptr) text.entry("run", experiment_words(*report.record));
  text.entry("operations", operation_counts(report));
  if (report.record != nullptr) print_run(report, told.lead, text);
  if (!screen.next.empty()) text.line("");
  for (const NextStep& step : screen.next) text.command(step);
  return text.take();
}

}  // namespace faultrig
