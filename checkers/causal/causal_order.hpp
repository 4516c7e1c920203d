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
#include <span>
#include <vector>

#include "checkers/causal/causal_history.hpp"

namespace faultrig {

// Persistent vector clocks for many sessions, which share the parts on which they agree.
//
// Every process that ends with an unknown outcome leaves a finished session behind, on which all
// clocks soon agree. A clock is a tree of fan-out 32 whose leaves hold a bound for each session. A
// join descends only where two trees differ, and reuses a node that dominates the other. With up to
// 32 sessions, a clock is one flat row. (Persistent trees: Driscoll, Sarnak, Sleator, Tarjan 1989.)
//
// A bound is one past the last known operation of a session, or 0 if none is known. Cost: O(32 *
// nodes that differ) for a join, and O(log k) for a lookup.
class ClockTree {
 public:
  using Clock = std::uint32_t;         // the index of the clock's root node
  static constexpr Clock nothing = 0;  // the all-zero clock, and an all-zero subtree of any height

  explicit ClockTree(std::uint32_t sessions);

  std::uint32_t bound(Clock clock, std::uint32_t session) const {
    for (unsigned shift = top_; shift > 0; shift -= digit) {
      clock = cell(clock, (session >> shift) & (width - 1));
    }
    return cell(clock, session & (width - 1));
  }
  // Returns the pointwise maximum of two clocks.
  Clock join(Clock a, Clock b) { return join(a, b, top_); }
  // Returns `clock` with the session's bound raised to at least `bound`.
  Clock with(Clock clock, std::uint32_t session, std::uint32_t bound);

  // Calls f(session, bound in newer, bound in older) for each session whose bound is higher in
  // `newer`, in order of session.
  template <typename F>
  void visit_newer(Clock newer, Clock older, F f) const {
    visit_newer(newer, older, top_, 0, f);
  }
  // Calls f(i) for each i in [begin, end) for which the bound of sessions[i] is higher in `newer`
  // than in `older`. `sessions` must be ascending.
  template <typename F>
  void visit_newer_among(Clock newer, Clock older, const std::uint32_t* sessions,
                         std::uint32_t begin, std::uint32_t end, F f) const {
    visit_newer_among(newer, older, top_, sessions, begin, end, f);
  }

  // Drops the clocks that were created since `nodes()` returned this count.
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

// A topological sort of session order plus other edges, which finds out whether they form a cycle.
// Each session advances until it reaches an operation with an unvisited predecessor. This is Kahn's
// algorithm with a queue for each session: it needs no counters or adjacency lists, and reads
// memory sequentially.
//
// If no session can advance, each unfinished one waits for another unfinished one, which gives the
// cycle. Cost: O(operations + edges), plus O(waiters) whenever a session passes an operation that
// others wait for.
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
