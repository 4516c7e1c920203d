// The four session guarantees of Terry et al. ("Session guarantees for weakly consistent replicated
// data", PDIS 1994). Clients cannot inspect replicas, so each guarantee is checked through the
// violations that they can observe:
//
// read your writes     a read returns something that the process itself had overwritten (it had
//                      seen the value, then wrote another), or the initial value after its write
// monotonic reads      a read returns something that an earlier read of the process had shown to be
//                      replaced: it saw v, then another value, then v; or a later write of the same
//                      writer, then an earlier one; or any value, then the initial one
// monotonic writes     the process had seen a write of another one, then returns what that one had
//                      overwritten by then, or the initial value of what it had written before
// writes follow reads  the process had seen a write of another one, then misses what that one had
//                      read before writing, or returns it after what was seen had overwritten it
//
// Each pattern takes one step of each kind; longer chains belong to causal consistency. A violation
// of read your writes, monotonic writes or writes follow reads also violates causal consistency,
// and a violation of the first three in the table also violates PRAM. (Reading 1, then 2, then 1
// violates monotonic reads, causal convergence and causal memory. Causal consistency as Bouajjani
// et al. define it allows that, since a session may change its mind about concurrent writes.)
//
// Cost: O(n), plus, for each pair of sessions, the operations of one that the other has seen.
#pragma once

#include <array>
#include <cstdint>

#include "checkers/causal/causal_proof.hpp"

namespace faultrig {

enum class SessionGuarantee {
  read_your_writes,
  monotonic_reads,
  monotonic_writes,
  writes_follow_reads,
};

// The result of checking all four guarantees.
struct SessionGuarantees {
  struct Breach {
    CausalProof proof;        // the first violation in order of invocation, if `found()`
    std::uint64_t reads = 0;  // the number of reads that violate the guarantee
  };
  std::array<Breach, 4> breaches;
  std::uint64_t steps = 0;
  bool is_complete = true;  // false if the budget ran out

  const Breach& of(SessionGuarantee guarantee) const {
    return breaches[static_cast<std::size_t>(guarantee)];
  }
};

// Checks all four guarantees, and gives up after `most_steps` steps.
SessionGuarantees judge_session_guarantees(const CausalHistory& history, std::uint64_t most_steps);

// One violation of a session guarantee: the wrong read, and the few operations from which
// `prove_breach` can rebuild the proof.
struct GuaranteeBreach {
  static constexpr std::uint32_t none = CausalHistory::none;

  std::uint32_t read = none;           // it returned a stale or the initial value
  std::uint32_t newer = none;          // the write that `read` missed
  std::uint32_t seen_by = none;        // monotonic reads: an earlier read that returned `newer`
  std::uint32_t older_seen_by = none;  // where the process saw the stale value earlier
  // Writes follow reads: a read by another process, of `newer`; or, without `newer`, of something
  // that this process then overwrote.
  std::uint32_t other_read = none;
};

// Returns all the links that prove the violation. Implemented in breach_proof.cpp.
CausalProof prove_breach(const CausalHistory& history, SessionGuarantee guarantee,
                         const GuaranteeBreach& breach);

}  // namespace faultrig
