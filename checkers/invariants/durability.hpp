// Checks that an eventually consistent store keeps the writes that it has acknowledged.
//
// Concurrent writes may win in any order, so only a client's own order counts.
//
// Operations, on each key: write of a value that no other write has; delete; final read.
//   lost         the read is empty, although a write was acknowledged and nothing may delete it
//   lost write   it returns a value that the same client, through the same node, has since
//                overwritten with an acknowledged write
//   unexpected   it returns a value of no write, or of one that definitely failed
//
// Source: Kingsbury, "Jepsen: Cassandra" (2013), on last-write-wins with skewed clocks.
// Cost: O(n log n).
#pragma once

#include <memory>

#include "checkers/checker.hpp"

namespace faultrig {

inline constexpr const char* durability_check = "durability";
// What a manifest lists in `consistency`, and the workload option that this turns on.
inline constexpr const char* durable_writes_guarantee = "durable-writes";
inline constexpr const char* durable_writes_option = "durable_writes";

// Returns a checker that the final reads of an eventually consistent store show no lost
// acknowledged write, and no value that was never written.
std::unique_ptr<Checker> make_durability_checker();

}  // namespace faultrig
