// Workloads `causal_register` and `session`, which test causal consistency and the session
// guarantees.
#pragma once

#include <cstdint>
#include <memory>

#include "harness/generators/generator.hpp"
#include "workloads/register.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

// Workload `causal_register`: a few hot registers, read and written by sessions that look at what
// others have written before they write themselves, so that every write has a cause.
//
// Bodies are those of Maelstrom's lin-kv workload without cas; a missing key reads as nil. Every
// value is written once in a run, in whatever key, so that a read names the write that it saw. A
// session is a process: it asks one node (harness/run/interpreter), and is retired once an outcome
// is unknown. Checked by causal consistency, which needs no clock that the sessions share; and,
// where the target promises that its nodes come to agree, by what they show in the end.
// Implemented in causal_register.cpp.

inline constexpr const char* causal_register_summary =
    "hot registers: sessions read what others wrote, then write (causal consistency)";

// Throws UsageError for an option that is unknown or out of range.
WorkloadMaker read_causal_register_workload(const RunPlan& plan);

// The operations of workload `causal_register`: each worker has a key of its own, which it shares
// with others where there are more workers than keys, and reads those of the others.
//
// Cost: an offer copies what is known of each worker; O(workers).
// Implemented in causal_register_load.cpp.

struct CausalRegisterLoadOptions {
  int keys = 0;
  std::uint64_t read_weight = 0, write_weight = 0;  // of who may write: who has read since its last
  // Writes that go to any key instead of the worker's own, so that they meet concurrent ones.
  int stray_percent = 0;
  // A hot key hides a lost write, because the next one replaces it. So every fourth write of a
  // worker, but at most one in this time, goes to a cold key, which only it writes, and only twice.
  // Zero: there are no cold keys.
  Duration cold_write_gap{};
};

// Endless; by any client worker, as fast as asked. Notes the cold keys in `used`, if there is one.
GeneratorPtr causal_register_load(const CausalRegisterLoadOptions& options,
                                  std::shared_ptr<UsedKeys> used = nullptr);

// Workload `session`: a few hot registers, and sessions that write and look in the orders in which
// a lost session guarantee shows itself.
//
// Bodies are those of Maelstrom's lin-kv workload without cas; a missing key reads as nil. Every
// value is written once in a run. A session is a process: it asks one node for all of its life
// (harness/run/interpreter), and is retired once an outcome is unknown; sessions that move are not
// here, since bodies carry nothing by which a node could know what they have seen elsewhere.
// Checked by read your writes, monotonic reads, monotonic writes and writes follow reads, each by
// itself; and, where the target promises that its nodes come to agree, by what they show in the
// end. A target must promise the four to a client that stays with its node. Source: Terry et al.,
// "Session guarantees for weakly consistent replicated data" (PDIS 1994). Implemented in
// session.cpp.

inline constexpr const char* session_summary =
    "hot registers: sessions that read their own and others' writes (session guarantees)";

// Throws UsageError for an option that is unknown or out of range.
WorkloadMaker read_session_workload(const RunPlan& plan);

// The operations of workload `session`: every worker does one small pattern after the other, each
// of which would show how a session guarantee is lost.
//
//   own       read, write, read one of its own keys              read your writes
//   again     read a key of others some times                    monotonic reads
//   in order  write one of its own keys, then the other           monotonic writes, seen by ...
//   backwards ... who reads the second of two keys, then the first
//   answer    read a key of others, write an own one             writes follow reads
//
// A key has few owners, so that their writes meet. A pattern ends with its session. Cost: an offer
// copies what the workers are about to do; O(workers).
// Implemented in session_load.cpp.

struct SessionLoadOptions {
  int pairs = 0;  // of keys; pair p is keys 2p and 2p + 1, and worker w owns pair w modulo pairs
  int reads_again = 0;
};

// Endless; by any client worker, as fast as asked. Every value is new.
GeneratorPtr session_load(const SessionLoadOptions& options);

}  // namespace faultrig
