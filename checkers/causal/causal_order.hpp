// The causal order CO of a history: the transitive closure of session order and reads-from, stored
// as a vector clock for each operation (Fidge 1988, Mattern 1989).
//
// A clock holds a bound for each session, and every operation of that session below the bound is in
// the past. It changes only when a read learns something new, so operations share clocks and only
// those reads cost memory. Cost: O(n + k * such reads) time and memory for k sessions, and much
// less if sessions are short-lived.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "checkers/causal/causal_history.hpp"
#include "checkers/causal/clock_tree.hpp"

namespace faultrig {

class CausalOrder {
 public:
  // Computes the order, using at most about `bytes` for clocks.
  CausalOrder(const CausalHistory& history, std::size_t bytes);

  // Returns false if the clocks did not fit in the memory limit.
  bool is_complete() const { return is_complete_; }
  // Returns false if the order has a cycle (CyclicCO). The clocks are then meaningless.
  bool is_acyclic() const { return is_acyclic_; }

  // Returns one past the last operation of `session` that precedes `operation`, or 0 if none does.
  std::uint32_t bound(std::uint32_t operation, std::uint32_t session) const {
    if (history_.session_of[operation] == session) return operation;
    return clocks_.bound(clock_of_[operation], session);
  }
  bool precedes(std::uint32_t a, std::uint32_t b) const {
    return a < bound(b, history_.session_of[a]);
  }
  // Returns the operation's clock in `clocks()`. Its bound for the operation's own session is not
  // meaningful. Operations with equal clocks have the same past in the other sessions.
  ClockTree::Clock clock_of(std::uint32_t operation) const { return clock_of_[operation]; }
  const ClockTree& clocks() const { return clocks_; }
  // Lets a caller derive temporary clocks from these.
  ClockTree& clocks() { return clocks_; }
  std::uint64_t steps() const { return steps_; }

 private:
  // Returns the clock `known`, extended by the write that `read` returned and that write's past.
  ClockTree::Clock learn(std::uint32_t read, ClockTree::Clock known);

  const CausalHistory& history_;
  ClockTree clocks_;
  std::size_t most_bytes_;
  std::vector<ClockTree::Clock> clock_of_;  // by operation number
  bool is_acyclic_ = true;
  bool is_complete_ = true;
  std::uint64_t steps_ = 0;
};

}  // namespace faultrig
