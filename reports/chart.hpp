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

// Draws the whole run: fault bands, throughput, latency, any clock skew, and a lane for each node.
// A lane shows responses as a histogram, failed and indeterminate operations as ticks, and the
// operations of the counterexample. Returns an empty string if there are no operations or they have
// no times.
std::string overview_chart(const Report& report);

// An arrow between two operations, given by their event indices. It shows why one precedes the
// other, or should have been visible to it.
struct OrderEdge {
  enum class Kind { same_process, read_it, missed_it };
  std::int64_t from;
  std::int64_t to;
  Kind kind;
  friend bool operator==(const OrderEdge&, const OrderEdge&) = default;
};

// Draws operations as bars, one in each row, below the first few `faults`, which may be null.
// Events are evenly spaced, with their times below, so that overlaps are visible however long the
// pauses were. Each bar links to "#op=EVENT". If there are too many, it says how many are omitted;
// with none it returns an empty string.
//
// `impossible` is the event index of the operation to highlight. `labels` overrides the text of
// bars, by event index. If there are `ties`, the rows are numbered from 1.
std::string close_up_chart(std::span<const Operation> operations, std::int64_t impossible,
                           const ActiveFaults* faults,
                           const std::map<std::int64_t, std::string>& labels = {},
                           std::span<const OrderEdge> ties = {});

// Maps an operation's event index to the number of the explanation's step that mentions it.
using StepNumbers = std::map<std::int64_t, std::size_t>;

// The names of groups of marks in a chart, which a sentence can refer to (Sentence::marks).
inline constexpr std::string_view lost_marks = "lost";
inline constexpr std::string_view wrong_marks = "wrong";

// Plots the total of each bank read over time, and highlights those that differ from `total`.
// Nearby equal reads share a mark. Returns an empty string if all are correct. Cost: linear.
std::string totals_chart(std::span<const Operation> operations, std::int64_t total,
                         const RunRecord* record, const StepNumbers& steps = {});

// Plots the acknowledged elements of a set or queue over time, and marks the lost ones. Each node
// has a row, or each process if nodes are unknown. Returns an empty string if none was lost. Cost:
// linear.
std::string lost_chart(std::span<const Operation> operations, const RunRecord* record,
                       const StepNumbers& steps = {});

// Draws diverged versions side by side, each from its write to the final reads that returned it.
// `operations` holds the reads, and the writes if they are known.
std::string versions_chart(std::span<const Operation> operations);

// Returns the CSS class of a fault family: its name, or "other".
std::string family_class(const std::string& family);
// Returns at most `most` ticks for a time axis, spaced by 1, 2 or 5 times a power of ten.
std::vector<Time> axis_ticks(Time from, Time to, std::size_t most);

// The strip of the overview that plots each node's clock offset over the run.
struct ClockStrip {
  std::string lines;          // one SVG path for each node, with its name as the title
  std::string ahead, behind;  // the largest offset each way, like "3600 s"; empty if none
};

// Draws the clock offsets between `top` and `top + height`; `x_of` maps a time to an x coordinate.
// The scale is linear up to a millisecond and logarithmic beyond, since offsets range from
// milliseconds to hours. `lines` is empty if there are no readings. Cost: linear in the readings.
// Implemented in clock_chart.cpp.
ClockStrip clock_strip(const RunRecord& record, const std::function<double(Time)>& x_of, double top,
                       double height);

}  // namespace faultrig
