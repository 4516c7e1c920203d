// Anomalies in the order of writes: reads that show contradictory orders of versions, and write
// cycles.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <unordered_map>
#include <vector>

#include "checkers/transactions/cycles.hpp"
#include "checkers/transactions/plain_anomalies.hpp"
#include "checkers/transactions/transaction_history.hpp"
#include "checkers/transactions/version_order.hpp"

namespace faultrig {

// The result of the search for a write cycle (G0).
struct DirtyWrites {
  bool is_decided = true;  // false if the budget ran out before a cycle was found or excluded
  std::optional<Cycle> cycle;
  std::vector<VersionPair> versions;  // for each step of the cycle, the two versions behind it
};

// Searches for a cycle of write-write dependencies between acknowledged transactions (G0), the only
// cycle that read uncommitted forbids. `known` adds constraints on the version order, and `orders`
// says whether session and real-time edges may close the cycle.
//
// Indeterminate transactions are excluded, since at this level reads may show writes that never
// committed. If the reads of a key contradict each other, a cycle may follow any one of them, but
// only one. So further reads never remove a cycle, and the contradiction itself is not one. Cost:
// linear if each key has one order; otherwise a breadth-first search over transactions and chosen
// orders, deducted from the budget `steps`.
DirtyWrites find_dirty_writes(const TransactionHistory& history, std::span<const VersionPair> known,
                              std::uint64_t& steps,
                              const ForbiddenCycles& orders = {CycleRule::writes, false, false});

// A list as one transaction read it.
struct ReadList {
  std::vector<std::uint32_t> versions;
  std::uint32_t reader;
};

// For each key whose reads contradict each other, returns the lists that were read, except for
// those that are a prefix of another. Any of them may be the true order. Cost: linear in the reads
// of these keys, plus a sort.
std::unordered_map<std::uint32_t, std::vector<ReadList>> contradictory_lists(
    const TransactionHistory& history);

// Adds the anomalies that each contradictory list shows on its own: elements that were never
// written, appear twice, or lack an earlier append of their transaction.
void find_in_contradictions(const TransactionHistory& history, PlainFindings& findings);

}  // namespace faultrig
