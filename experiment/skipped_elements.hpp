// Finds elements that a queue seems to have lost, although its checker cannot prove it.
//
// Each dequeue with an unknown outcome excuses one missing element, and an outage causes hundreds
// of them. But a queue has moved past an element once it says that it is empty, or delivers a later
// one. If no such dequeue was under way until then, none is likely to have taken the element. This
// proves nothing about a queue that is seen to delay or reorder elements.
//
// Cost: O(n log n) for n operations, and a pass over the faults for each dequeue that timed out.
#pragma once

#include <span>

#include "checkers/history/operation.hpp"
#include "checkers/verdict.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// Makes the verdict unknown if a queue moved past several acknowledged elements and never delivered
// them, so that they were probably lost. It applies only to live runs of a user's manifest.
void doubt_skipped_elements(std::span<const Operation> operations, const RunRecord& record,
                            Verdict& verdict);

}  // namespace faultrig
