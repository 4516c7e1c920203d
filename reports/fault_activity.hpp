// Counts the operations that succeeded during each fault. This shows whether a run exercised the
// target under faults, or only waited for them to end.
//
// Cost: O((n + f) log n) for n operations and f faults.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "checkers/history/operation.hpp"
#include "harness/faults/fault_injector.hpp"

namespace faultrig {

using CountByKind = std::map<std::string, std::uint64_t>;

struct FaultActivity {
  // For each fault, in order, the operations that completed successfully while it was active. Kinds
  // with a count of 0 are omitted.
  std::vector<CountByKind> during;
  CountByKind under_any;  // completed while at least one fault was active
};

// Counts, by `f`, the operations that succeeded during each fault and during any fault.
FaultActivity fault_activity(std::span<const Operation> operations,
                             std::span<const FaultRecord> faults);

// Formats the counts: "12 read, 3 write", or "nothing".
std::string counts_words(const CountByKind& counts);

}  // namespace faultrig
