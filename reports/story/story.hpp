// The explanation that all reports share, made once from the record of a run, its history and the
// verdicts. Every verdict that is not valid has a chapter: what was promised, what happened step by
// step, why it cannot be right, which faults were active, how it could be a false alarm, and what
// proves it. story.cpp gives it the form of the terminal and of story.txt,
// reports/page/story_card.hpp that of the page; verdict.json has its headline.
//
// A story borrows what its report borrows. Cost: linear in the operations, once for
// each chapter.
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

// What belongs to a chapter and is too long for its first screen. Each part may be empty.
struct Exhibit {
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

struct Chapter {
  std::string checker = {};
  Validity validity = Validity::unknown;
  std::string headline = {};              // empty where the first step says it
  std::string when = {};                  // "at 1.492 s"; empty where there are no times
  std::string promise = {};               // empty where nobody can say it in one sentence
  std::vector<Sentence> steps = {};       // what happened, in order; reasons where nothing did
  std::vector<std::string> excerpt = {};  // lines to show as they are, such as a stack
  std::vector<Sentence> certain = {};     // why it cannot be right
  std::optional<ActiveFaults> in_force;   // nothing where the run had no faults
  bool are_faults_earlier = false;        // `in_force` has the faults before it, active or not
  std::vector<Sentence> helps = {};       // of an unknown verdict: what would decide it
  std::vector<FalseAlarm> doubts = {};
  std::string pitfall = {};  // what it often comes from

  std::vector<Operation> operations = {};      // that show it, in order of invocation
  std::string_view numbered = {};              // what they are called: "T" for T1, T2 ...
  std::vector<Operation> operations_too = {};  // of further steps; drawn, but no part of the proof
  std::vector<std::int64_t> others = {};  // event indices of more that show the same, not drawn
  std::int64_t impossible = -1;           // event index of the one whose answer cannot be
  // What drawings say of an operation where that is not its own words: event -> "T1: read 3 -> 5".
  std::map<std::int64_t, std::string> labels = {};
  // Arrows between the operations drawn. Where there are some, the steps are their rows, in order.
  std::vector<Tie> ties = {};
  // Where more is wrong than the few operations show: a chart of all, which takes their place.
  std::string chart_caption = {};
  std::function<std::string(const StepNumbers&)> chart = {};
  std::span<const NotIsolated::Anomaly> cycles = {};  // the first is the one that is told

  std::vector<Exhibit> exhibits = {};
};

struct Story {
  // The verdict in one sentence: "A stale read: key 0, answered by n2".
  std::string lead;
  std::vector<Chapter> chapters;  // the one that leads comes first, unknown ones last
  std::string caveat = {};        // shown right below the lead, if most requests failed
};

Story tell(const Report& report);

// As plain text of at most 98 columns (drawings excepted); one line where all is valid.
std::string story(const Report& report);
std::string story(const Report& report, const Story& told);
std::string lead(const Report& report);

// What proves it as a case for a test file: `check linearizable model=...`, the operations below it
// and `invalid` at the end. Empty where there are too many to draw, or where they are not wrong
// alone.
std::string drawn_core(const NotLinearizable& evidence);
std::string drawn_contradiction(const NotCausal& evidence);
std::string drawn_finding(const BrokenProperties& evidence);

// Whether the run's hints may name a known bug, and so take the place of the likely cause.
bool has_better_cause(const RunRecord& record);

}  // namespace faultrig
