// A greedy search for a serial order of register transactions that explains all reads and respects
// real time.
//
// Idea: execute next a transaction that reads the current state and overwrites no version that
// another still has to read. Among several, pick the one that must finish first. Real time already
// orders most writes: a version precedes another if one of its writes or reads ended before one of
// the other's began (Gibbons and Korach 1997). If no transaction can run, they wait for each other,
// so an earlier choice was wrong. The latest choice involved is undone, and that transaction
// remembers what to wait for while the other choices remain.
//
// Cost: nearly linear for real databases. If this finds no order, order_search.hpp decides.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "checkers/transactions/transaction_effects.hpp"

namespace faultrig {

// Returns the committed transactions in a strictly serializable order, or nullopt if none was found
// quickly. Requires a history of registers. It spends at most half of the budget `steps`, to leave
// some for an exact search.
std::optional<std::vector<std::uint32_t>> serial_schedule(const TransactionHistory& history,
                                                          const TransactionEffects& effects,
                                                          std::uint64_t& steps);

}  // namespace faultrig
