// Decides the causal levels of one history, and turns the proof of a violation into evidence and
// text (the latter in causal_evidence.cpp).
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/causal/causal_history.hpp"
#include "checkers/causal/causal_level.hpp"
#include "checkers/causal/causal_order.hpp"
#include "checkers/causal/causal_proof.hpp"
#include "checkers/causal/conflict_order.hpp"
#include "checkers/causal/session_guarantees.hpp"
#include "checkers/evidence.hpp"

namespace faultrig {

// Checks each level on demand, and caches what the levels share: the causal and conflict orders.
class CausalJudge {
 public:
  struct Answer {
    const CausalProof* proof = nullptr;  // the violation; null if none was found
    bool is_complete = true;             // false if the budget ran out before a decision
    bool lacks_memory = false;           // whether the vector clocks exceeded the memory limit
    std::uint64_t breaches = 0;          // the number of reads that violate a session guarantee
    std::string_view procedure;          // a description of the algorithm
  };

  // The history must outlive the checker.
  CausalJudge(const CausalHistory& history, const CausalLimits& limits);

  // Checks one level and caches the result. If the history has a `refusal`, the answer is
  // incomplete and has no proof.
  Answer judge(CausalLevel level);
  std::uint64_t steps() const { return steps_; }

 private:
  // The cached result for one level.
  struct Result {
    CausalProof proof;
    bool is_complete = true;
    bool lacks_memory = false;
    std::uint64_t breaches = 0;
  };
  // Returns the remaining budget.
  CausalLimits left() const {
    return {limits_.steps - std::min(limits_.steps, steps_), limits_.bytes};
  }
  // Computes a level's result, which `result_of` caches.
  Result decide(CausalLevel level);
  // Returns the result for one session guarantee. The first call checks and caches all four.
  Result decide_guarantee(SessionGuarantee guarantee);
  Result decide_read_atomic();
  // Checks causal consistency. It also builds `order_` and `conflicts_`, which the stronger levels
  // need.
  Result decide_causal();
  Result decide_convergence();
  // Checks PRAM if `order` is null, and causal memory otherwise.
  Result decide_views(CausalOrder* order);
  // Returns the result for a level, checking it first if it is not cached.
  const Result& result_of(CausalLevel level);
  // Proves each stale read, and returns the proof with the fewest operations.
  CausalProof shortest_stale(const std::vector<ConflictOrder::Stale>& stale,
                             std::string_view pattern);
  // Builds the cycle of ordering constraints which proves that the read missed a newer write in its
  // causal past.
  CausalProof prove_stale(PathSearch& search, const ConflictOrder::Stale& stale) const;

  const CausalHistory& history_;
  CausalLimits limits_;
  std::uint64_t steps_ = 0;
  std::array<std::optional<Result>, 9> results_;
  std::optional<SessionGuarantees> guarantees_;
  std::optional<CausalOrder> order_;
  std::optional<ConflictOrder> conflicts_;
};

// Converts a proof, which refers to operations by number, into evidence that contains them.
NotCausal evidence_of(const CausalHistory& history, const CausalProof& proof, CausalLevel promise,
                      const Value& initial);

// Returns the opening of a reason, which names the violated level and the pattern (WriteCORead).
std::string broken_words(CausalLevel promise, std::string_view pattern);

// Returns the verdict's reason: `broken_words`, followed by the operations that show the violation.
std::string sentence_of(const NotCausal& evidence, CausalLevel promise);

}  // namespace faultrig
