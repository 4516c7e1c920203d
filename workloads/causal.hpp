// Workloads `causal_register` and `session`, which test causal consistency and the session
// guarantees on a few hot registers. Each is implemented in NAME.cpp and NAME_load.cpp.
//
// Both use the messages of Maelstrom's lin-kv workload without cas, and a missing key reads as nil.
// Values are unique across all keys, so a read identifies the write that it saw. A session is a
// process: it stays with one node (harness/run/interpreter), and is retired after an unknown
// outcome. If the target guarantees convergence, the nodes' final reads are compared too.
#pragma once

#include <cstdint>
#include <memory>

#include "harness/generators/generator.hpp"
#include "workloads/register.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

inline constexpr const char* causal_register_summary =
    "hot registers: sessions read what others wrote, then write (causal consistency)";

// Parses the workload `causal_register`. Sessions read what others wrote before they write, so
// every write has a causal dependency. The check for causal consistency needs no shared clock.
// Throws UsageError for an option that is unknown or out of range.
WorkloadMaker read_causal_register_workload(const RunPlan& plan);

struct CausalRegisterLoadOptions {
  int keys = 0;
  // These apply once a worker may write, which is when it has read since its last write.
  std::uint64_t read_weight = 0, write_weight = 0;
  // The share of writes that go to a random key instead of the worker's own, to cause conflicts.
  int stray_percent = 0;
  // A hot key hides a lost write, because the next one replaces it. So every fourth write of a
  // worker, but at most one in this time, goes to a cold key, which only it writes, and only twice.
  // The very first write has a key to itself. Zero: there are no cold keys.
  Duration cold_write_gap{};
};

// Returns an endless, unpaced generator in which each worker writes its own key and reads those of
// the others. Workers share keys if there are too few. Records the cold keys in `used`, unless that
// is null. Cost: O(workers) for each offer.
GeneratorPtr causal_register_load(const CausalRegisterLoadOptions& options,
                                  std::shared_ptr<UsedKeys> used = nullptr);

inline constexpr const char* session_summary =
    "hot registers: sessions that read their own and others' writes (session guarantees)";

// Parses the workload `session`, which checks read your writes, monotonic reads, monotonic writes
// and writes follow reads separately. The target must guarantee all four to a client that stays
// with one node. Sessions never move, because messages do not carry what a session has seen
// elsewhere. Throws UsageError for an option that is unknown or out of range.
//
// Source: Terry et al., "Session guarantees for weakly consistent replicated data" (PDIS 1994).
WorkloadMaker read_session_workload(const RunPlan& plan);

struct SessionLoadOptions {
  int pairs = 0;        // pair p is the keys 2p and 2p + 1; worker w owns pair w modulo `pairs`
  int reads_again = 0;  // the length of the "again" pattern
};

// Returns an endless, unpaced generator with unique values. Each worker runs short patterns that
// would expose the loss of a session guarantee:
// - own: read, write and read one of its keys (read your writes)
// - again: read another worker's key several times (monotonic reads)
// - in order: write its first key, and then its second (monotonic writes)
// - backwards: read the second key of a pair, and then the first, to observe that order
// - answer: read another worker's key, and then write its own (writes follow reads)
//
// A key has a few owners, so that their writes conflict. A pattern ends when its session does.
// Cost: O(workers) for each offer.
GeneratorPtr session_load(const SessionLoadOptions& options);

}  // namespace faultrig
