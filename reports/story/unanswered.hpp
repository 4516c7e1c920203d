// Explains runs in which most or all operations failed or timed out. Cost: linear.
#pragma once

#include <span>
#include <string>

#include "checkers/history/operation.hpp"
#include "reports/report.hpp"

namespace faultrig {

// Describes a run without any success: "No request was answered: 250 timed out", "None of 40
// operations succeeded: 40 x not-leader". Returns an empty string if an operation succeeded or
// there were none.
std::string describe_total_failure(std::span<const Operation> operations);

// Returns "506 of 575 requests ended with an error like: ..." if more than half of at least 20
// did but some succeeded, and otherwise an empty string. Failed preconditions and missing or
// existing keys are normal results and do not count.
std::string dominant_failure(std::span<const Operation> operations);

// Suggests how to make more operations succeed, based on their errors. It considers the kinds of
// operation that never succeeded, or all if there are none.
std::string advice_on_failures(std::span<const Operation> operations);

// Returns a warning if more than 5% of one kind of request timed out in a run without faults;
// otherwise an empty string.
std::string fault_free_timeouts_warning(const Report& report);

}  // namespace faultrig
