// The explanation that all reports share, built once from a run's record, history and verdicts.
//
// Every verdict that is not valid gets a chapter: the guarantee, what happened step by step, why
// that is a violation, the active faults, possible false alarms, and the proof. story_text.cpp
// renders it for the terminal and story.txt, and reports/page/story_card.hpp for the HTML page. It
// is also part of verdict.json.
//
// An explanation points into the same data as its Report. Cost: linear in the operations for each
// chapter.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/evidence.hpp"
#include "reports/chart.hpp"
#include "reports/report.hpp"
#include "reports/story/active_faults.hpp"
#include "reports/story/operation_text.hpp"

namespace faultrig {

// A section of details that is too long for a chapter's first screen. Each part may be empty.
struct DetailSection {
  std::string title;
  std::vector<Operation> operations = {};  // a table
  std::string sentence = {};
  std::vector<Sentence> items = {};  // a list
  std::string drawing = {};          // a case that `faultrig check` reads
};

// One thing that could make a correct system look wrong, and whether it does here.
struct FalseAlarm {
  std::string topic;  // "Timeouts"
  std::string answer;

  std::string text() const { return topic + ": " + answer; }
};

// The explanation of one invalid or unknown verdict.
struct Chapter {
  std::string checker = {};
  Validity validity = Validity::unknown;
  std::string headline = {};               // empty if the first step serves as the headline
  std::string when = {};                   // "at 1.492 s"; empty if there are no times
  std::string guarantee = {};              // the guarantee in one sentence; may be empty
  std::vector<Sentence> steps = {};        // what happened, in order, or else the verdict's reasons
  std::vector<std::string> excerpt = {};   // lines to show as they are, such as a stack
  std::vector<Sentence> why_invalid = {};  // why this is certainly a violation
  std::optional<ActiveFaults> faults;      // the faults active at the time; nullopt to omit them
  bool are_faults_earlier = false;         // it lists all earlier faults, active or not
  std::vector<Sentence> suggestions =
      {};  // what to try next, such as to resolve an unknown verdict
  std::vector<FalseAlarm> false_alarms = {};
  std::string likely_cause = {};  // a common cause of this anomaly; may be empty

  std::vector<Operation> operations = {};          // the counterexample, in order of invocation
  std::string_view label_prefix = {};              // the prefix of their labels: "T" for T1, T2 ...
  std::vector<Operation> context_operations = {};  // drawn for context, but not part of the proof
  std::vector<std::int64_t> others = {};  // event indices of further examples, which are not drawn
  std::int64_t impossible = -1;  // event index of the operation with the wrong response, or -1
  // Custom labels for operations in drawings, by event index: "T1: read 3 -> 5".
  std::map<std::int64_t, std::string> labels = {};
  // Arrows between the drawn operations. If there are any, each step corresponds to one row.
  std::vector<OrderEdge> order_edges = {};
  // An optional chart of all violations, which replaces the drawing of the few `operations`.
  std::string chart_caption = {};
  std::function<std::string(const StepNumbers&)> chart = {};
  std::span<const NotIsolated::Anomaly> cycles = {};  // the steps describe the first one

  std::vector<DetailSection> details = {};
};

// The explanation of a run's result.
struct Story {
  // The verdict in one sentence: "A stale read: key 0, answered by n2".
  std::string lead;
  std::vector<Chapter> chapters;  // the most important first, unknown verdicts last
  std::string caveat = {};        // shown right below the lead, if most requests failed
};

// Builds the explanation of a report, with a chapter for each verdict that is not valid.
Story tell(const Report& report);

// Explains the report's verdicts in plain text of at most 98 columns, except for drawings. A valid
// run takes one line, plus any warnings about failed requests.
std::string story(const Report& report);
// Renders an explanation that `tell` has already built for this report as plain text.
std::string story(const Report& report, const Story& explanation);
// Returns the verdict in one sentence (Story::lead).
std::string lead(const Report& report);

// Draws the counterexample as a test case in text: `check linearizable model=...`, a timeline, and
// `invalid`. Returns an empty string if the drawing would be too large.
std::string drawn_core(const NotLinearizable& evidence);
// Draws the operations that violate causal consistency as a text timeline that `faultrig check`
// reads. Returns an empty string if the drawing would be too large.
std::string drawn_contradiction(const NotCausal& evidence);
// Draws the first finding's operations as a text timeline that `faultrig check` reads. Returns an
// empty string if they are not a violation on their own, or the drawing would be too large.
std::string drawn_finding(const BrokenProperties& evidence);

// Returns whether the run's hints may name a known bug, and so replace the generic likely cause.
bool has_better_cause(const RunRecord& record);

}  // namespace faultrig
