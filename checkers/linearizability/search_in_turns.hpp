// The general search (search.hpp), and beside it what suits an object with several parts: the
// search from read to read for banks (read_to_read.hpp), the repair of an order for registers and
// sets. A counter gets an impatient try first (pending_window.hpp).
//
// Nobody can tell beforehand which of two will end first, so they take turns, each going on from
// where it was, with shares that double. The general one begins: it decides small histories at
// once. Cost: a small multiple of what the better one would take alone.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "checkers/linearizability/decision.hpp"
#include "checkers/linearizability/search_result.hpp"

namespace faultrig {

Decision search_in_turns(AnyModel& model, std::span<const Interval> intervals,
                         const SearchLimits& limits);

// Finds an order by repairing a wrong one, for objects whose parts are written and read together:
// several registers, sets that are read whole.
//
// Where many clients write few values there are very many orders, and yet a search from the
// beginning drowns: it learns only dozens of operations later that a choice was wrong. Here every
// operation has a moment within its interval from the start, so real time is always kept, and only
// reads can be wrong. For a wrong read the reader, a writer of its value and some neighbours move,
// each to a moment where the wrong reads weigh least (Minton and others 1992, "Minimizing
// conflicts"). A read that stays wrong gets heavier, until others give way to it (Morris 1993, "The
// breakout method for escaping from local minima"); if that does not help, all around it begin
// anew. An operation of unknown outcome begins at the
// moment `never`, and is fetched to where a read needs it.
//
// It can only find an order, which the model verifies; it never shows that there is none. It does
// best where a search does worst, and badly where few orders exist. Its chance has a fixed seed.
// Cost of a move: the accesses to the operation's parts during its interval.

class OrderRepair {
 public:
  // The object must be one whose parts are written. Keeps references to both.
  OrderRepair(AnyModel& model, std::span<const Interval> intervals);

  // Goes on until it has taken so many steps in all. Nothing where it is of no use.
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
    std::int32_t weight;    // of what it saw; 0 where it saw nothing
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
  // From this moment on it costs so much more to stand there.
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

  std::uint64_t below(std::uint64_t bound);
  Moment begin_of(std::uint32_t interval) const;
  Moment end_of(std::uint32_t interval) const;
  static std::size_t first_at(const Part& part, Moment moment);
  std::size_t index_of(std::uint32_t access) const;
  std::uint32_t value_before(const Part& part, std::size_t index, std::uint32_t without);

  void note(std::uint32_t access, std::uint32_t found);
  void look_again(const Part& part, std::size_t index);
  void move(std::uint32_t interval, Moment to);

  std::int64_t add_changes(std::uint32_t access, Moment from, Moment until);
  Choice best_moment(std::uint32_t interval, Moment from, Moment until);
  void improve(std::uint32_t interval, std::uint32_t reader);
  std::uint32_t some_unknown_write(const Access& reader);
  std::uint32_t some_writer(std::uint32_t read);
  std::uint32_t neighbour_of(std::uint32_t access);
  void shake(std::uint32_t interval);
  void repair(std::uint32_t read);

  std::size_t bytes() const;
  std::optional<SearchResult> finish(SearchEnd end);

  AnyModel& model_;
  std::span<const Interval> intervals_;
  std::vector<std::uint32_t> first_access_;  // of each interval, and the end; empty: of no use
  std::vector<Access> accesses_;
  std::vector<Part> parts_;
  std::vector<Moment> moments_;       // by interval
  std::vector<std::uint32_t> wrong_;  // accesses that saw something else than is there
  std::vector<Change> changes_, more_changes_, merged_;
  std::vector<std::uint32_t> values_;  // of a part, before each of some entries
  std::vector<Gap> gaps_;              // the cheapest
  std::vector<std::size_t> places_;    // of each access that moves: where it was, and where it is
  std::uint64_t draws_ = 0;
  std::uint64_t looked_at_ = 0;  // entries
};

}  // namespace faultrig
