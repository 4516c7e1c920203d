// Infers the version order that an isolation level forces, where reads do not reveal it (registers,
// and appends that were never read). This prunes the search.
//
// Idea: two versions of a key must be ordered one way or the other. If the ww and rw edges of one
// order would close a cycle, the other is forced. Each forced pair may force more, so this repeats
// until nothing changes (Tan et al., OSDI 2020; Huang et al., VLDB 2023). Cost: a few rounds, each
// quadratic in the writers of each key.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "checkers/transactions/event_graph.hpp"
#include "checkers/transactions/isolation.hpp"
#include "checkers/transactions/transaction_effects.hpp"
#include "checkers/transactions/transaction_history.hpp"
#include "checkers/transactions/version_order.hpp"

namespace faultrig {

struct InferredOrder {
  enum class Kind {
    open,     // no violation so far, though `pairs` may still close a cycle
    cycle,    // `pairs` close a cycle, so the level is violated
    too_much  // the budget ran out
  };
  Kind kind = Kind::too_much;
  std::vector<VersionPair> pairs;  // the forced pairs, sorted; all others follow from them
  std::vector<VersionPair> open;   // the pairs that are still unordered
};

struct InferenceLimits {
  ForbiddenCycles level;
  // Only read dependencies count, so one round is enough. This is for causal consistency.
  bool is_one_round = false;
  std::size_t max_bytes;
};

// Infers the forced pairs of versions, starting from those in `known`. The work is deducted from
// the budget `steps`.
InferredOrder infer_order(const TransactionHistory& history, const VersionReaders& readers,
                          const std::vector<VersionPair>& known, const InferenceLimits& limits,
                          std::uint64_t& steps);
// Like `infer_order`, for causal consistency of registers.
InferredOrder infer_causal_order(const TransactionHistory& history, std::size_t max_bytes,
                                 std::uint64_t& steps, bool has_sessions = true);

// A variant of atomic visibility.
struct ViewRule {
  // If true, seeing a transaction constrains only later reads (monotonic atomic view); otherwise it
  // constrains all reads (read atomic).
  bool only_afterwards;
  // A client's earlier transactions count as seen.
  bool has_sessions;
};
// Returns the variant for a level that satisfies `is_atomic_view_level`, and that of read atomic
// for any other. Only strong-session-read-atomic gets `has_sessions`.
constexpr ViewRule view_rule_of(IsolationLevel level) {
  return {is_monotonic_view(level), level == IsolationLevel::strong_session_read_atomic};
}

// Returns the version order that atomic visibility forces on registers (Biswas, Enea, OOPSLA 2019).
// If a reader saw a write of T, and read a different version of another key that T wrote, that
// version must follow T's. Returns nullopt if it read the initial version, which no order can
// explain.
//
// Cost: for each reader and each transaction that it saw, the smaller of the read set and the write
// set.
std::optional<std::vector<VersionPair>> atomic_visibility_order(const TransactionHistory& history,
                                                                const ViewRule& rule);

}  // namespace faultrig
