// A topological sort of session order plus other edges, which finds out whether they form a cycle.
// Each session advances until it reaches an operation with an unvisited predecessor. This is Kahn's
// algorithm with a queue for each session: it needs no counters or adjacency lists, and reads
// memory sequentially.
//
// If no session can advance, each unfinished one waits for another unfinished one, which gives the
// cycle. Cost: O(operations + edges), plus O(waiters) whenever a session passes an operation that
// others wait for.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "checkers/causal/causal_history.hpp"

namespace faultrig {

class SessionRun {
 public:
  static constexpr std::uint32_t none = CausalHistory::none;

  explicit SessionRun(const CausalHistory& history)
      : history_(history),
        at_(history.sessions()),
        end_(history.sessions()),
        wants_(history.sessions(), none),
        wake_at_(history.sessions(), none),
        first_waiter_(history.sessions(), none),
        next_waiter_(history.sessions(), none) {
    for (std::uint32_t s = 0; s < history.sessions(); ++s) {
      at_[s] = history.session_begin[s];
      end_[s] = history.session_begin[s + 1];
    }
  }

  // Resets a session and limits it to the operations [begin, end). Earlier ones count as done. Call
  // it for every session of the next run.
  void restrict(std::uint32_t session, std::uint32_t begin, std::uint32_t end) {
    at_[session] = begin;
    end_[session] = end;
    wants_[session] = wake_at_[session] = first_waiter_[session] = none;
  }
  // Returns whether the topological sort has already passed this operation.
  bool is_done(std::uint32_t operation) const {
    return operation < at_[history_.session_of[operation]];
  }

  // Calls `visit(operation)` in topological order, and returns false if a cycle stops it.
  // `blocker(operation)` must return a predecessor that is not done yet, or `none`.
  template <typename Blocker, typename Visit>
  bool run(std::span<const std::uint32_t> sessions, Blocker blocker, Visit visit);

  // Returns operations on a cycle, after `run` has returned false. Each waits for the next one, or
  // for a later operation of the next one's session. The last waits for the first.
  std::vector<std::uint32_t> stuck_cycle(std::span<const std::uint32_t> sessions) const;
  // Returns the session's first unvisited operation.
  std::uint32_t at(std::uint32_t session) const { return at_[session]; }

 private:
  // Registers the session to be woken once `operation` is done. It does not block.
  void wait(std::uint32_t session, std::uint32_t operation) {
    const std::uint32_t other = history_.session_of[operation];
    wants_[session] = operation;
    next_waiter_[session] = first_waiter_[other];
    first_waiter_[other] = session;
    if (wake_at_[other] == none || operation < wake_at_[other]) wake_at_[other] = operation;
  }
  // Moves to `ready_` the sessions that wait for an operation that `session` has passed.
  void wake(std::uint32_t session);

  const CausalHistory& history_;
  std::vector<std::uint32_t> at_;  // the next operation of a session
  std::vector<std::uint32_t> end_;
  std::vector<std::uint32_t> wants_;         // the operation that a session waits for, or `none`
  std::vector<std::uint32_t> wake_at_;       // a session's first operation that others wait for
  std::vector<std::uint32_t> first_waiter_;  // lists of sessions, by the session waited for
  std::vector<std::uint32_t> next_waiter_;
  std::vector<std::uint32_t> ready_;
};

template <typename Blocker, typename Visit>
bool SessionRun::run(std::span<const std::uint32_t> sessions, Blocker blocker, Visit visit) {
  ready_.assign(sessions.rbegin(), sessions.rend());
  std::size_t ended = 0;
  while (!ready_.empty()) {
    const std::uint32_t session = ready_.back();
    ready_.pop_back();
    std::uint32_t& at = at_[session];
    const std::uint32_t end = end_[session];
    std::uint32_t want = none;
    while (at < end && (want = blocker(at)) == none) {
      visit(at);
      // Woken sessions continue only after this one stops, so that memory is read in long runs.
      if (at++ == wake_at_[session]) wake(session);
    }
    if (at == end) {
      ++ended;
    } else {
      wait(session, want);
    }
  }
  return ended == sessions.size();
}

}  // namespace faultrig
