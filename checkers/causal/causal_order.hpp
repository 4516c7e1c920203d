// The causal order CO of a history: session order and reads-from, transitively closed, as one
// vector clock an operation (Fidge 1988, Mattern 1989).
//
// A clock holds a bound a session: every operation of that session below the bound is in the past.
// It changes only where a read learns something new, so operations share clocks and only those
// reads cost memory. Cost: O(n + k * learning reads) time and memory for k sessions, much less
// where sessions come and go.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "checkers/causal/causal_history.hpp"

namespace faultrig {

// Vector clocks for many sessions: persistent, so that clocks which know the same of most sessions
// share that part.
//
// Every process that ends in an unknown outcome leaves a session behind, and soon everybody knows
// all that can be known of it. A clock is a tree of fan-out 32 whose leaves hold a bound a session;
// a join goes down only where two trees differ, and takes over the node of one side where that side
// knows all that the other does. With up to 32 sessions a clock is one flat row. (Persistent trees:
// Driscoll, Sarnak, Sleator, Tarjan 1989.)
//
// A bound is one past the last operation known of a session; 0 where none is. Cost: O(32 * nodes
// that differ) a join, O(log k) a look.
// Implemented in clock_tree.cpp.

class ClockTree {
 public:
  using Clock = std::uint32_t;         // a node
  static constexpr Clock nothing = 0;  // of this height and of every other

  explicit ClockTree(std::uint32_t sessions);

  std::uint32_t bound(Clock clock, std::uint32_t session) const {
    for (unsigned shift = top_; shift > 0; shift -= digit) {
      clock = cell(clock, (session >> shift) & (width - 1));
    }
    return cell(clock, session & (width - 1));
  }
  // All that either knows.
  Clock join(Clock a, Clock b) { return join(a, b, top_); }
  // The same clock with at least this bound of a session.
  Clock with(Clock clock, std::uint32_t session, std::uint32_t bound);

  // Calls f(session, bound in newer, bound in older) where the former is higher; by session.
  template <typename F>
  void visit_newer(Clock newer, Clock older, F f) const {
    visit_newer(newer, older, top_, 0, f);
  }
  // Calls f(index) for those of the ascending sessions [begin, end) of which `newer` may know more
  // than `older`: all of which it does, and few others.
  template <typename F>
  void visit_newer_among(Clock newer, Clock older, const std::uint32_t* sessions,
                         std::uint32_t begin, std::uint32_t end, F f) const {
    visit_newer_among(newer, older, top_, sessions, begin, end, f);
  }

  // Drops the clocks made since there were so many nodes.
  void forget_since(std::uint64_t nodes) { cells_.resize(nodes * width); }
  std::size_t bytes() const { return cells_.size() * sizeof(std::uint32_t); }
  std::uint64_t nodes() const { return cells_.size() / width; }

 private:
  static constexpr unsigned digit = 5;
  static constexpr std::uint32_t width = 1U << digit;

  std::uint32_t cell(Clock node, std::uint32_t index) const {
    return cells_[(std::size_t{node} << digit) + index];
  }
  Clock join(Clock a, Clock b, unsigned shift);
  template <typename F>
  void visit_newer(Clock newer, Clock older, unsigned shift, std::uint32_t base, F& f) const;
  template <typename F>
  void visit_newer_among(Clock newer, Clock older, unsigned shift, const std::uint32_t* sessions,
                         std::uint32_t begin, std::uint32_t end, F& f) const;

  unsigned top_ = 0;  // how far to shift a session for its digit in the root
  std::vector<std::uint32_t> cells_;
};

template <typename F>
void ClockTree::visit_newer(Clock newer, Clock older, unsigned shift, std::uint32_t base,
                            F& f) const {
  if (newer == older) return;
  for (std::uint32_t i = 0; i < width; ++i) {
    const std::uint32_t a = cell(newer, i), b = cell(older, i);
    if (shift > 0) {
      visit_newer(a, b, shift - digit, base + (i << shift), f);
    } else if (a > b) {
      f(base + i, a, b);
    }
  }
}

template <typename F>
void ClockTree::visit_newer_among(Clock newer, Clock older, unsigned shift,
                                  const std::uint32_t* sessions, std::uint32_t begin,
                                  std::uint32_t end, F& f) const {
  if (newer == older) return;
  while (begin < end) {
    const std::uint32_t index = (sessions[begin] >> shift) & (width - 1);
    if (shift == 0) {
      if (cell(newer, index) > cell(older, index)) f(begin);
      ++begin;
      continue;
    }
    // Those below the same child follow one another.
    const std::uint32_t child = sessions[begin] >> shift;
    std::uint32_t next = begin + 1;
    while (next < end && sessions[next] >> shift == child) ++next;
    visit_newer_among(cell(newer, index), cell(older, index), shift - digit, sessions, begin, next,
                      f);
    begin = next;
  }
}

class CausalOrder {
 public:
  // About `bytes` are used for clocks; is_complete tells whether that was enough.
  CausalOrder(const CausalHistory& history, std::size_t bytes);

  bool is_complete() const { return is_complete_; }
  // False when there is a cycle (CyclicCO). Then no clock counts.
  bool is_acyclic() const { return is_acyclic_; }

  // One past the last operation of `session` that precedes `operation`; 0 when none does.
  std::uint32_t bound(std::uint32_t operation, std::uint32_t session) const {
    if (history_.session_of[operation] == session) return operation;
    return clocks_.bound(clock_of_[operation], session);
  }
  bool precedes(std::uint32_t a, std::uint32_t b) const {
    return a < bound(b, history_.session_of[a]);
  }
  // In `clocks`; of the operation's own session it does not count. Equal clocks, equal pasts.
  ClockTree::Clock clock_of(std::uint32_t operation) const { return clock_of_[operation]; }
  const ClockTree& clocks() const { return clocks_; }
  // For who makes clocks of its own out of these, and drops them again.
  ClockTree& clocks() { return clocks_; }
  std::uint64_t steps() const { return steps_; }

 private:
  ClockTree::Clock learn(std::uint32_t read, ClockTree::Clock known);

  const CausalHistory& history_;
  ClockTree clocks_;
  std::size_t most_bytes_;
  std::vector<ClockTree::Clock> clock_of_;  // of an operation
  bool is_acyclic_ = true;
  bool is_complete_ = true;
  std::uint64_t steps_ = 0;
};

// Runs every session forward at its own pace, each operation only after those it must follow, and
// so finds out whether an order of sessions and other edges is free of cycles (Kahn's algorithm
// with a session as one queue: no counters, no adjacency lists, memory read in order).
//
// When nothing can move any more, every session that has not ended waits for an operation of
// another one that waits as well: the cycle. Cost: O(operations + edges), plus O(waiters) whenever
// a session passes an operation that others wait for.
// Implemented in session_run.cpp.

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

  // Only these operations of a session take part; whatever is before them is done. For all.
  void restrict(std::uint32_t session, std::uint32_t begin, std::uint32_t end) {
    at_[session] = begin;
    end_[session] = end;
    wants_[session] = wake_at_[session] = first_waiter_[session] = none;
  }
  bool is_done(std::uint32_t operation) const {
    return operation < at_[history_.session_of[operation]];
  }

  // `blocker(operation)` names an operation that must come first and is not done, or none;
  // `visit(operation)` is called in an order that keeps all edges. True when all sessions ended.
  template <typename Blocker, typename Visit>
  bool run(std::span<const std::uint32_t> sessions, Blocker blocker, Visit visit);

  // After a run that returned false: operations on a cycle, each of which waits for the next one or
  // for something that follows the next one in its session. The last waits for the first.
  std::vector<std::uint32_t> stuck_cycle(std::span<const std::uint32_t> sessions) const;
  // Where a session has come to.
  std::uint32_t at(std::uint32_t session) const { return at_[session]; }

 private:
  void wait(std::uint32_t session, std::uint32_t operation) {
    const std::uint32_t other = history_.session_of[operation];
    wants_[session] = operation;
    next_waiter_[session] = first_waiter_[other];
    first_waiter_[other] = session;
    if (wake_at_[other] == none || operation < wake_at_[other]) wake_at_[other] = operation;
  }
  // Moves to `ready_` who waits for what `session` has passed.
  void wake(std::uint32_t session);

  const CausalHistory& history_;
  std::vector<std::uint32_t> at_;  // the next operation of a session
  std::vector<std::uint32_t> end_;
  std::vector<std::uint32_t> wants_;         // of a session that waits
  std::vector<std::uint32_t> wake_at_;       // the first operation of a session that others want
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
      // A session that waits for this goes on after this session, so that memory is read in long
      // runs.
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
