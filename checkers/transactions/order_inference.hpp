// Which versions must come before which for a level of isolation to hold, where reads do not tell
// (registers, appends that nobody read): pruning before any search.
//
// Idea: of two versions of a key one came first. If that one's writer, or somebody who read it,
// comes after what the other order would have come before, it was not so. Every pair that this
// settles may settle more, so it goes round until nothing changes (Tan et al., OSDI 2020; Huang et
// al., VLDB 2023). Cost: for each key the square of its writers, a few times.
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
    open,     // nothing speaks against the level so far; `pairs` may still close a cycle
    cycle,    // `pairs` close a cycle: it does not hold
    too_much  // for the budget
  };
  Kind kind = Kind::too_much;
  std::vector<VersionPair> pairs;  // sorted; whatever else is certain follows from them
  std::vector<VersionPair> open;   // nobody knows which of the two came first
};

struct InferenceLimits {
  CycleLimits level;
  // Only what was seen counts, so that one round is enough: for causal consistency.
  bool is_one_round = false;
  std::size_t max_bytes;
};

// `known`: pairs that are taken for granted. `steps` is what may still be spent, and is reduced.
InferredOrder infer_order(const TransactionHistory& history, const VersionReaders& readers,
                          const std::vector<VersionPair>& known, const InferenceLimits& limits,
                          std::uint64_t& steps);
// The same for causal consistency of registers.
InferredOrder infer_causes(const TransactionHistory& history, std::size_t max_bytes,
                           std::uint64_t& steps, bool has_sessions = true);

// What atomic visibility says of the order of versions (Biswas, Enea, OOPSLA 2019): who saw a
// transaction in one key and read another key that it wrote as somebody else's, read a later
// version, or would have missed a write of what it saw.
//
// Cost: for each transaction and whom it saw, the smaller of what was read and what was written.

struct ViewRule {
  // Only reads that come after the transaction was seen count, as for monotonic atomic view; else
  // all, as for read atomic.
  bool only_afterwards;
  // What a client did before counts as seen.
  bool has_sessions;
};
// The rule of a level that is_view(). Other levels get that of read atomic.
constexpr ViewRule view_of(IsolationLevel level) {
  return {is_monotonic_view(level), level == IsolationLevel::strong_session_read_atomic};
}

// The pairs of versions of registers that such views order. Nothing when somebody saw a transaction
// and a key that it wrote as nobody had written it: then no order helps.
std::optional<std::vector<VersionPair>> pairs_seen_together(const TransactionHistory& history,
                                                            const ViewRule& rule);

}  // namespace faultrig
