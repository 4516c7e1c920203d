// The causal consistency models and session guarantees, and the implications among them.
//
//   causal memory       => causal, PRAM          causal => read your writes, monotonic writes,
//   causal convergence  => causal, read atomic,            writes follow reads
//                          monotonic reads       read atomic => read your writes
//   PRAM                => read your writes, monotonic reads, monotonic writes
//
// With these definitions there are no other implications. Causal means that every read can be
// explained by its causal past (CC of Bouajjani, Enea, Guerraoui, Hamza, POPL 2017), so a session
// may change its mind about the order of concurrent writes. Causal memory (CM) and PRAM require one
// order for each session, and causal convergence (CCv) one order for all sessions. A sequentially
// consistent history, and so a linearizable one, satisfies every level.
#pragma once

#include <optional>
#include <span>
#include <string_view>

namespace faultrig {

enum class CausalLevel {
  read_your_writes,
  monotonic_reads,
  monotonic_writes,
  writes_follow_reads,
  read_atomic,
  pram,
  causal,
  causal_convergence,
  causal_memory,
};

// Returns all levels, each after the weaker ones that it implies.
std::span<const CausalLevel> causal_levels();
// Returns the level's identifier: "read-your-writes", "pram", "causal", "causal-convergence" ...
std::string_view to_string(CausalLevel level);
std::optional<CausalLevel> causal_level_from(std::string_view word);
// Returns the level's name for use in prose: "read your writes", "PRAM", "causal consistency" ...
std::string_view words_for(CausalLevel level);
bool implies(CausalLevel stronger, CausalLevel weaker);

}  // namespace faultrig
