// Describes crashes, failed assertions, stuck threads and the crash points that a run hit.
#pragma once

#include <string>
#include <vector>

#include "harness/faults/fault_injector.hpp"
#include "harness/run/run_record.hpp"
#include "reports/story/story.hpp"

namespace faultrig {

// Returns a line like "n1 crashed at 1.200 s: panic: index out of range (3 times, on n1 and n2)".
std::string crash_summary(const Crash& crash);

// Returns the failures behind the verdict `crashes` or `assertions`; nullptr if there are none, or
// for any other verdict.
const CrashList* failures_of(std::string_view checker, const RunRecord& record);

bool has_crashed(const RunRecord& record, const NodeName& node);

// Fills in the chapter of the verdict `crashes` or `assertions`. `failures` is not empty.
void explain_crashes(const CrashList& failures, const RunRecord& record, Chapter& chapter);

// Returns one line for each distinct traceback, and one for the assertions that were not covered.
std::vector<std::string> crash_warnings(const RunRecord& record);

// Adds the thread dumps of stuck nodes to the chapter of a failed liveness check. The excerpt shows
// the blocked threads of one node, which is `subject` unless only another node has any. The threads
// of every node go into the details. `subject` may be empty.
void explain_threads(const RunRecord& record, const NodeName& subject, Chapter& chapter);

// Summarizes which sites the fault `crash-point` hit: "14 of 17 hit; not hit: after create lock,
// before create lock and 1 more".
std::string crash_site_summary(const std::vector<CrashSite>& sites);
// Returns one line for each site, with its counts.
std::vector<std::string> crash_site_lines(const std::vector<CrashSite>& sites);

}  // namespace faultrig
