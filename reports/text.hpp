// The detailed terminal summary of a run: the verdict, the operations, the faults' effects, the
// output files and the command to reproduce it.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "reports/report.hpp"

namespace faultrig {

// Returns the summary with all tables, in lines of at most 98 columns. `colour` enables ANSI
// colors.
std::string terminal_summary(const Report& report, bool colour);

// Returns VALID in green, UNKNOWN in yellow or INVALID in red; plain text unless `colour`.
std::string painted(Validity validity, bool colour);
// Returns the first few warnings about the run and about nodes that exited unexpectedly.
std::vector<std::string> warnings_of(const RunRecord& record);

struct OutcomeCounts {
  std::uint64_t ok = 0, fail = 0, info = 0;
};
// Counts the outcomes of each kind of operation (`f`).
std::map<std::string, OutcomeCounts> count_outcomes(std::span<const Operation> operations);
// Returns the errors of failed and indeterminate operations, the most frequent first: "12 x
// timed-out: no answer". Errors that differ only in their numbers are grouped. Long ones are
// shortened in the middle, since the cause often comes last.
std::vector<std::string> frequent_errors(std::span<const Operation> operations);
// Describes the run's setup: "raft_kv, workload register, 5 nodes, 10 clients, 30 s on local, seed
// 7".
std::string experiment_words(const RunRecord& record);
// Describes the recovery: when faults were healed, and how soon the links worked and an operation
// succeeded.
std::string recovery_words(const RunRecord& record);

}  // namespace faultrig
