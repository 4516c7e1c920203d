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

// Acknowledged transactions whose writes come before each other, one key this way and another key
// that way (G0): the only cycles that read uncommitted forbids.
//
// A transaction of unknown outcome has no part in it: at this level others may have seen writes
// that never took effect. Where the reads of a key contradict each other, a cycle may follow any
// one of them, but only one; so no further read takes a cycle away, and the contradiction itself is
// none. Cost: linear in the orders where no key has several; else a search in breadth over
// transactions and the orders that were chosen, within the budget.

struct DirtyWrites {
  bool is_decided = true;  // false: the budget ended before a cycle was found or excluded
  std::optional<Cycle> cycle;
  std::vector<VersionPair> versions;  // of each step of the cycle, whose order it is about
};

// `known`: pairs that are taken for granted besides. `steps` is what may still be spent, and is
// reduced. `orders` says whether the order of sessions and real time may close the cycle.
DirtyWrites find_dirty_writes(const TransactionHistory& history, std::span<const VersionPair> known,
                              std::uint64_t& steps,
                              const CycleLimits& orders = {CycleRule::writes, false, false});

// Lists that were read of keys whose reads contradict each other. Nobody knows which of them has
// the order of the key, so each is looked at by itself, unless another one continues it.

struct ReadList {
  std::vector<std::uint32_t> versions;
  std::uint32_t reader;
};

// By key; none where all keys have an order. Cost: all that was read of these keys, and a sort.
std::unordered_map<std::uint32_t, std::vector<ReadList>> contradictory_lists(
    const TransactionHistory& history);

// What is wrong with one of them alone, of which other lists are no excuse: elements that nobody
// wrote, that are in it twice, or that came without what their transaction had appended before.
void find_in_contradictions(const TransactionHistory& history, PlainFindings& findings);

}  // namespace faultrig
