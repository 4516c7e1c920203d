// The isolation levels, from weak to strong, and the cycles that each forbids.
//
//   read-uncommitted <= read-committed <= cursor-stability, monotonic-atomic-view <= read-atomic
//   <= parallel-snapshot-isolation <= snapshot-isolation, update-serializable <= serializable
//   prefix <= snapshot-isolation;  cursor-stability, read-atomic <= repeatable-read
//   read-atomic <= causal-cerone <= parallel-snapshot-isolation, prefix, causal
//   read-atomic, cursor-stability <= update-atomic <= parallel-snapshot-isolation
//   strong-session-...: also keeps the order of each session;  strong-session-read-committed <=
//   strong-session-monotonic-atomic-view <= strong-session-read-atomic <= causal
//   <= strong-session-snapshot-isolation
//   strong-..., strict-serializable: also keeps real time
//
// Sources: Adya 1999 (PL-1 to PL-3, cursor stability, update serializability); Bailis et al., VLDB
// 2013 (monotonic atomic view); Cerone, Bernardi, Gotsman, CONCUR 2015, and Cerone, Gotsman, PODC
// 2016 (read atomic, parallel snapshot isolation, prefix, snapshot isolation by the cycles it
// forbids); Biswas, Enea, OOPSLA 2019 (causal consistency of transactions); Daudjee, Salem, VLDB
// 2006 (strong session variants). Repeatable read is Adya's, which forbids write skew, and not what
// databases call so.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace faultrig {

enum class IsolationLevel : std::uint8_t {
  read_uncommitted,
  read_committed,
  cursor_stability,
  monotonic_atomic_view,
  read_atomic,
  parallel_snapshot_isolation,
  prefix,
  snapshot_isolation,
  update_serializable,
  repeatable_read,
  serializable,
  strong_session_read_committed,
  strong_session_monotonic_atomic_view,
  strong_session_read_atomic,
  causal,
  strong_session_snapshot_isolation,
  strong_session_serializable,
  strong_read_committed,
  strong_snapshot_isolation,
  strict_serializable,
  // These are out of order to keep the numbers above stable. isolation_levels() sorts them.
  strong_session_read_uncommitted,
  strong_read_uncommitted,
  update_atomic,
  causal_cerone,
};

// Returns all levels from weak to strong: each comes after those that it implies.
const std::vector<IsolationLevel>& isolation_levels();
std::string_view to_string(IsolationLevel level);
// Parses the name of a level or an alias, such as "strong-serializable", "linearizable" or
// "consistent-view". Returns nullopt for an unknown name.
std::optional<IsolationLevel> isolation_from(std::string_view name);
// Returns all names that `isolation_from` accepts, the canonical ones first.
std::vector<std::string> isolation_names();

// Returns whether every history that satisfies `stronger` also satisfies `weaker`.
bool implies(IsolationLevel stronger, IsolationLevel weaker);

// Which dependency cycles a level forbids, by their ww, wr and rw (anti-dependency) edges.
enum class CycleRule : std::uint8_t {
  writes,          // only ww edges (G0)
  dependencies,    // only ww and wr edges (G1c)
  causes,          // only wr edges, and the session or real-time edges of the level
  changes,         // rw edges only on keys that the reader then wrote
  own,             // no rw edge, or one by which a client missed its own write
  causal,          // no rw edge, or one rw edge and no ww edge
  single_rw,       // at most one rw edge (G-single)
  after_read,      // no rw edge directly after a ww or rw edge
  nonadjacent_rw,  // no two adjacent rw edges (G-nonadjacent)
  updates,         // any cycle with at most one read-only transaction
  items,           // any cycle without a predicate anti-dependency (G2-item)
  any,
};
// The cycles that an isolation level forbids.
struct ForbiddenCycles {
  CycleRule rule;
  bool has_sessions;   // they may include session edges
  bool has_real_time;  // they may include real-time edges
};
ForbiddenCycles forbidden_cycles_of(IsolationLevel level);
// Returns whether the level is a variant of monotonic atomic view: after seeing one write of a
// transaction, a reader must see all of them.
constexpr bool is_monotonic_view(IsolationLevel level) {
  return level == IsolationLevel::monotonic_atomic_view ||
         level == IsolationLevel::strong_session_monotonic_atomic_view;
}
// Returns whether the level is a variant of monotonic atomic view or of read atomic.
constexpr bool is_atomic_view_level(IsolationLevel level) {
  return is_monotonic_view(level) || level == IsolationLevel::read_atomic ||
         level == IsolationLevel::strong_session_read_atomic;
}

}  // namespace faultrig
