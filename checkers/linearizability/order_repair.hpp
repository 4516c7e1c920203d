// Finds a linearization by local search, for objects whose parts are written and read together:
// multiple registers, and sets that are read as a whole.
//
// If many clients write few values there are very many linearizations, yet a search from the start
// gets lost, since it learns only dozens of operations later that a choice was wrong. Here every
// operation always has a moment within its interval, so real time is respected and only reads can
// be wrong. For a wrong read, the reader, a writer of its value and some neighbors each move to a
// moment that minimizes the total weight of wrong reads (Minton and others 1992, "Minimizing
// conflicts"). A read that stays wrong gains weight until others give way (Morris 1993, "The
// breakout method for escaping from local minima"). If that fails too, the operations around it get
// random moments. An unknown operation starts at the moment `never`, and moves to where a read
// needs it.
//
// This can find a linearization, which the model verifies, but never proves that there is none. It
// does best where the general search does worst, and badly if few linearizations exist. Its random
// seed is fixed. Cost of a move: the accesses to the operation's parts during its interval.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "checkers/linearizability/layout.hpp"
#include "checkers/linearizability/search_result.hpp"

namespace faultrig {

class OrderRepair {
 public:
  // The object's parts must be overwritten, not added to. Keeps references to both arguments.
  OrderRepair(AnyModel& model, std::span<const Interval> intervals);

  // Runs or resumes the repair; steps of earlier calls count against the limits. Returns nullopt if
  // operations touch too many parts, or if the model rejects the order that was found.
  std::optional<SearchResult> run(const SearchLimits& limits);
  std::uint64_t steps() const;

 private:
  using Moment = std::int64_t;  // finer than events
  static constexpr std::uint32_t none = SlotLayout::none;
  static constexpr Moment never = Operation::never;

  struct Access {
    std::uint32_t interval;
    std::uint32_t part;
    std::uint32_t seen;     // or none
    std::uint32_t written;  // or none
    std::int32_t weight;    // the penalty if its read is wrong; 0 if it reads nothing
    std::uint32_t place_in_wrong = none;
  };
  struct Entry {
    Moment at;
    std::uint32_t access;
  };
  struct Part {
    std::uint32_t initial = 0;
    std::vector<Entry> entries;          // by moment
    std::vector<std::uint32_t> unknown;  // accesses that write, by invocation
  };
  // From the moment `at` on, placing the operation costs `cost` more.
  struct Change {
    Moment at;
    std::int64_t cost;
  };
  struct Gap {
    Moment begin;
    Moment length;
  };
  struct Choice {
    Moment at;
    std::int64_t cost;
  };

  std::uint64_t random_below(std::uint64_t bound);
  // Returns the time of the operation's invocation, in the finer scale of moments.
  Moment begin_of(std::uint32_t interval) const;
  // Returns the time of the operation's completion as a moment. Its outcome must be known.
  Moment end_of(std::uint32_t interval) const;
  // Returns the index of the part's first entry at or after `moment`.
  static std::size_t first_at(const Part& part, Moment moment);
  // Returns the index of the access among the entries of its part.
  std::size_t index_of(std::uint32_t access) const;
  // Returns the part's value before entry `index`, ignoring the access `without`.
  std::uint32_t value_before(const Part& part, std::size_t index, std::uint32_t without);

  // Adds the access to `wrong_` or removes it, given that its part holds `found`.
  void check_read(std::uint32_t access, std::uint32_t found);
  // Calls `check_read` on the entries from `index` through the next write after it.
  void recheck_reads(const Part& part, std::size_t index);
  // Moves the operation's linearization point to `to`, and updates which reads are wrong.
  void move(std::uint32_t interval, Moment to);

  // Merges into `changes_` how the access's cost varies over the range, and returns its cost at
  // `from`.
  std::int64_t add_changes(std::uint32_t access, Moment from, Moment until);
  // Returns the linearization point in the range that minimizes the weight of wrong reads, and its
  // cost, without moving the operation. Ties are random; the cost is `never` if no point is free.
  Choice best_moment(std::uint32_t interval, Moment from, Moment until);
  // Moves the operation to its cheapest linearization point. One with an unknown outcome may only
  // stay, move to where the operation `reader` can see it, or be left out.
  void improve(std::uint32_t interval, std::uint32_t reader);
  // Picks a random unknown write of the reader's part that began in time, as an access; or `none`.
  std::uint32_t some_unknown_write(const Access& reader);
  // Picks a random writer of the value that the access read, as an interval; `none` if it finds
  // none.
  std::uint32_t some_writer(std::uint32_t read);
  // Picks a random access, to any part, of an operation near this access in its part.
  std::uint32_t neighbour_of(std::uint32_t access);
  // Escapes a local minimum: gives the completed operations near this one random linearization
  // points, and resets the weights of the nearby reads.
  void randomize_around(std::uint32_t interval);
  // Makes one attempt to fix a wrong read, and raises its weight if that fails.
  void repair(std::uint32_t read);

  std::size_t bytes() const;
  // Builds the result. If `end` is `linearizable`, verifies the order against the model, and
  // returns nullopt if the model rejects it.
  std::optional<SearchResult> finish(SearchEnd end);

  AnyModel& model_;
  std::span<const Interval> intervals_;
  // Each interval's start in accesses_, and then the end. Empty if the repair does not apply.
  std::vector<std::uint32_t> first_access_;
  std::vector<Access> accesses_;
  std::vector<Part> parts_;
  std::vector<Moment> moments_;       // by interval
  std::vector<std::uint32_t> wrong_;  // the accesses whose reads are currently wrong
  std::vector<Change> changes_, more_changes_, merged_;
  std::vector<std::uint32_t> values_;  // a part's value before each entry of a range
  std::vector<Gap> gaps_;              // the cheapest gaps for the current move
  std::vector<std::size_t> places_;    // the old and new entry index of each access that moves
  std::uint64_t draws_ = 0;
  std::uint64_t looked_at_ = 0;  // the number of entries examined
};

}  // namespace faultrig
