// Persistent vector clocks for many sessions, which share the parts on which they agree.
//
// Every process that ends with an unknown outcome leaves a finished session behind, on which all
// clocks soon agree. A clock is a tree of fan-out 32 whose leaves hold a bound for each session. A
// join descends only where two trees differ, and reuses a node that dominates the other. With up to
// 32 sessions, a clock is one flat row. (Persistent trees: Driscoll, Sarnak, Sleator, Tarjan 1989.)
//
// A bound is one past the last known operation of a session, or 0 if none is known. Cost: O(32 *
// nodes that differ) for a join, and O(log k) for a lookup.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace faultrig {

class ClockTree {
 public:
  using Clock = std::uint32_t;         // the index of the clock's root node
  static constexpr Clock nothing = 0;  // the all-zero clock, and an all-zero subtree of any height

  explicit ClockTree(std::uint32_t sessions);

  // Returns the clock's entry for a session: one past its last known operation, or 0 if none is.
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

  // Returns an entry of a tree node: a child node, or in a leaf a session's clock value.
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

}  // namespace faultrig
