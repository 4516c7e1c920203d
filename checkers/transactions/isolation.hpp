// Levels of isolation, weak to strong, and which of them contain which.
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
  // Added later, so that the numbers above stay. isolation_levels() has them in their order.
  strong_session_read_uncommitted,
  strong_read_uncommitted,
  update_atomic,
  causal_cerone,
};

// Weak before strong: none comes before one that it contains.
const std::vector<IsolationLevel>& isolation_levels();
std::string_view to_string(IsolationLevel level);
// Also by other names of the field: "strong-serializable", "linearizable", "consistent-view" ...
std::optional<IsolationLevel> isolation_from(std::string_view name);
// All that isolation_from takes, the levels' own first.
std::vector<std::string> isolation_names();

// Whether keeping `stronger` keeps `weaker`.
bool implies(IsolationLevel stronger, IsolationLevel weaker);

// What a cycle of transactions looks like that a level forbids.
enum class CycleRule : std::uint8_t {
  writes,        // by write-write alone
  dependencies,  // by write-write and write-read
  causes,        // by write-read alone, and what the level adds
  changes,       // like dependencies; or with what was missed of keys that the reader changed
  own,           // like dependencies; or what a client missed of its own
  causal,        // like dependencies; or with one read-write among causes
  one_missed,    // and at most one read-write
  after_read,    // and read-write only after write-read
  apart,         // and read-write never after read-write
  updates,       // any, with at most one transaction that only reads
  items,         // any, but for what a predicate missed
  any,
};
struct CycleLimits {
  CycleRule rule;
  bool has_sessions;   // the order of a session counts as one comes after the other
  bool has_real_time;  // and so does that of acknowledgement and beginning
};
CycleLimits limits_of(IsolationLevel level);
// Whether the level asks besides that whoever sees a transaction sees all of it.
constexpr bool is_monotonic_view(IsolationLevel level) {
  return level == IsolationLevel::monotonic_atomic_view ||
         level == IsolationLevel::strong_session_monotonic_atomic_view;
}
constexpr bool is_view(IsolationLevel level) {
  return is_monotonic_view(level) || level == IsolationLevel::read_atomic ||
         level == IsolationLevel::strong_session_read_atomic;
}

}  // namespace faultrig
