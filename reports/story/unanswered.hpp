// Explains operations that all had the same outcome: none succeeded, or none of a kind is known.
// Cost: linear.
#pragma once

#include <span>
#include <string>

#include "checkers/history/operation.hpp"
#include "reports/report.hpp"

namespace faultrig {

// "No request was answered: 250 timed out", "None of 40 operations succeeded: 40 x not-leader";
// empty when one succeeded or there was none.
std::string nothing_succeeded(std::span<const Operation> operations);

// "506 of 575 requests failed for the same reason: ..." if more than half did but some succeeded,
// and otherwise empty. Failed preconditions are normal results and do not count.
std::string dominant_failure(std::span<const Operation> operations);

// What would let more operations succeed, by how they failed: of the kinds that never succeeded,
// else of all.
std::string advice_on_failures(std::span<const Operation> operations);

// "26 of 54 reads timed out, and nothing was broken on purpose"; empty where hardly any did, and
// for runs with faults.
std::string unanswered_in_peace(const Report& report);

}  // namespace faultrig
