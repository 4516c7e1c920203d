// The pictures of the HTML report, as inline SVG: the whole run at a glance, and a close-up of the
// operations that prove a violation.
//
// Idea: everything is binned to one column of the plot, so the size does not grow with the number
// of operations (a few hundred kilobytes at most) and drawing is linear in them.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/run/run_record.hpp"
#include "reports/report.hpp"
#include "reports/story/active_faults.hpp"

namespace faultrig {

// Fault bands, throughput, latency, clocks where they were wrong, and a lane for each node: answers
// as a histogram, failures and unknown outcomes as ticks below, the operations of the core marked.
// Empty without operations.
std::string overview_chart(const Report& report);

// An arrow between two operations, given by their event indices: why one came before the other, or
// should have been seen by it.
struct Tie {
  enum class Kind { same_process, read_it, missed_it };
  std::int64_t from;
  std::int64_t to;
  Kind kind;
  friend bool operator==(const Tie&, const Tie&) = default;
};

// Operations as bars, one row each, below the first few `faults`, if any. Events stand in their
// order and at equal distances, so that what overlapped is seen however long the pauses were; times
// are written below. `impossible` (an event index) stands out. Each bar is a link to "#op=EVENT".
// Empty without operations; says how many are left out where there are many. `labels`: of
// operations that are not to be called by what they did, by event. Where there are `ties`, rows are
// numbered from 1.
std::string close_up_chart(std::span<const Operation> operations, std::int64_t impossible,
                           const ActiveFaults* faults,
                           const std::map<std::int64_t, std::string>& labels = {},
                           std::span<const Tie> ties = {});

// The steps of a story by the event of the operation that they tell: a drawing shows their numbers.
using StepNumbers = std::map<std::int64_t, std::size_t>;

// Marks that stand for what a line of the story speaks of as a whole.
inline constexpr std::string_view lost_marks = "lost";
inline constexpr std::string_view wrong_marks = "wrong";

// What each read of all accounts of a bank came to, over time; wrong ones stand out beside the line
// of the right total. Equal ones close together are one mark. Empty where all were right. Linear.
std::string totals_chart(std::span<const Operation> operations, std::int64_t total,
                         const RunRecord* record, const StepNumbers& steps = {});

// For each node (or process, where nodes are not known) what it acknowledged into a set or a queue,
// over time: what is there in the end, and what is lost. Empty where nothing is. Linear.
std::string lost_chart(std::span<const Operation> operations, const RunRecord* record,
                       const StepNumbers& steps = {});

// Two or more versions side by side that should be one: from the write that made each to those who
// showed it in the end. `operations`: the writes, where they are known, and the reads.
std::string versions_chart(std::span<const Operation> operations);

// The class of a fault family in the style sheet: its name, or "other".
std::string family_class(const std::string& family);
// Instants on a time axis: 1, 2 or 5 times a power of ten apart, at most `most` of them.
std::vector<Time> axis_ticks(Time from, Time to, std::size_t most);

// The wall clocks of the nodes over the run, as one strip of the overview: how far each was from
// the true time. The scale is linear up to a millisecond and logarithmic beyond, since clocks are
// wrong by milliseconds or by hours. Cost: linear in the readings.
// Implemented in clock_chart.cpp.

struct ClockStrip {
  std::string lines;          // SVG: one path a node, named by its title
  std::string ahead, behind;  // the largest offset each way, "3600 s"; empty: none was
};

// Between `top` and `top` + `height`; `x_of` places an instant. Empty lines without readings.
ClockStrip clock_strip(const RunRecord& record, const std::function<double(Time)>& x_of, double top,
                       double height);

}  // namespace faultrig
