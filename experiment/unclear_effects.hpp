// Finds signs of lost or repeated work that the checker of `exactly_once` cannot count, because
// they depend on what a text means. They make the verdict unknown. Cost: linear in the history.
#pragma once

#include <span>

#include "checkers/history/operation.hpp"
#include "checkers/verdict.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// Makes the verdict unknown if a request was declined as a duplicate but never took effect, or if
// new rows such as "order-17-2", -17 or null seem to be second effects of repeated requests.
void doubt_unclear_effects(std::span<const Operation> operations, const RunRecord& record,
                           Verdict& verdict);

}  // namespace faultrig
