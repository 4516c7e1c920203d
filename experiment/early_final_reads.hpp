// Finds the final reads that came too early, because a node was still recovering. Replicas cannot
// converge without it, so the run repeats those reads, and only the later ones are final.
//
// Cost: a lookup for each operation after healing.
#pragma once

#include <cstdint>
#include <set>

#include "checkers/history/history.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// Returns the `invoked_at` of each final read that its node answered again after the last node had
// recovered. There are none unless a node recovered after the first final read began.
std::set<std::int64_t> early_final_reads(const History& history, const RunRecord& record);

}  // namespace faultrig
