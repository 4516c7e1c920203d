// Checks a grow-only set, element by element: `add v` (also `broadcast v`), `read` -> all elements
// as a list. Based on Jepsen's set-full (jepsen/checker.clj), with its duplicate count corrected.
//
// An element is known from the instant at which its add was acknowledged, or the first read that
// shows it ended, whichever is first. Successful reads decide, in order of invocation:
//   stable      the last read that lacks it began before the last one that shows it
//   lost        acknowledged, and a read that began after that lacks it, and so do all that began
//               later; or the last final reads (findings.hpp) lack it               => invalid
//   vanished    the same of an element that was only seen: its add is of unknown outcome
//                                                                                   => invalid
//   disagreement  the last final read of some node lacks what was known, that of another node shows
//               it                                                                  => invalid
//   never read  neither: acknowledged too late, or its outcome is unknown and it never came
//   stale       stable, but a read that began after it was known lacks it
//                                                     => invalid with option `linearizable`
//   duplicated  some read shows it twice                                            => invalid
//   unexpected  a read shows what nobody had begun to add, or what certainly failed => invalid
// The latency of a stable element runs from the instant at which it was known to the beginning of
// the last read that lacks it; 0 when there is none. An unknown add may show up or not, at any
// time.
//
// It cannot detect two reads that each show what the other lacks, if both are concurrent with the
// adds; linearizability with the model `set` does. The run should end with reads: in a truncated
// history, "lost" may only mean "late".
//
// Cost: linear in the operations plus the total size of the reads. Jepsen visits all elements for
// every read. This walks the reads backwards, and needs one lookup for each element read to track
// which elements are in every read from there to the end.
#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "checkers/checker.hpp"
#include "checkers/verdict.hpp"

namespace faultrig {

struct SetFullOptions {
  bool linearizable = false;  // stale elements are a violation
};

std::unique_ptr<Checker> make_set_full_checker(const SetFullOptions& options = {});

// The suffix of the statistics on how long elements took to appear in every read, as in "median
// until visible".
inline constexpr std::string_view until_visible = " until visible";

// Adds the median, two percentiles and the maximum of `latencies` to the verdict's statistics and
// times. Does nothing if there are none. Implemented in until_visible.cpp.
void add_times_until_visible(std::vector<Duration> latencies, Verdict& verdict);

}  // namespace faultrig
