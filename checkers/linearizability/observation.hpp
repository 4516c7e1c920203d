// Which writes each read may have observed. A subset of a history must keep those writes, or a
// violation in the subset would say nothing about the whole.
//
// Dropping a write makes every read of its value look like a value from nowhere. So a subset must
// be closed: along with an operation that saw v, it keeps every mutation that wrote v, was invoked
// before the observer completed, and was not certainly overwritten before the observer began. A
// linearization of the whole history, restricted to the subset, is then a linearization of the
// subset: the last mutation before each observer is kept, and none comes in between.
//
// If v has no such writer, the last earlier one is kept anyway, to explain the stale read, or else
// the first one that came too late. A cas mismatch may have seen any mutation that was not
// certainly overwritten, so it keeps them all.
//
// Cost: O(n log n) if most observed values were written shortly before. Dropping operations needs
// all pairs of an observer and a possible writer.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "checkers/models/model.hpp"

namespace faultrig {

// An operation, reduced to its interval and the states that it read and wrote.
struct Sighting {
  std::int64_t invoked_at;
  std::int64_t completed_at;           // Operation::never when unknown
  std::optional<ModelState> observed;  // the one state in which it is possible
  bool saw_anything_but = false;       // true for a cas mismatch; `observed` is then empty
  std::optional<ModelState> written;   // empty if it never changes the state
};

class ObservationGraph {
 public:
  // `sightings` must be in order of invocation, and must outlive the graph.
  ObservationGraph(std::span<const Sighting> sightings, ModelState initial);

  // Clears the flags in `kept` for the operations in `dropped` and, transitively, for every
  // operation that may have observed them.
  void drop(std::span<const std::uint32_t> dropped, std::vector<bool>& kept);

  // Returns the indices of a few operations that probably contradict each other, in ascending
  // order: an observer whose value was certainly overwritten or never written, the value's last
  // writer, the overwriter, and their closure. Among the first few such sets it picks the smallest,
  // then the earliest. The result is empty if there is none.
  std::vector<std::uint32_t> obvious_contradiction() const;

 private:
  // A mutation that surely happened between the writers of a value and an observer of it.
  struct Overwriter {
    std::uint32_t number;
    std::int64_t invoked_at;
  };
  // Among the certain mutations in order of completion: the latest invoked so far, and the latest
  // invoked that wrote another value than that one.
  struct Latest {
    std::int64_t completed_at;
    std::uint32_t first;
    std::uint32_t other;
  };
  // Sorts the mutations by completion. Returns for each prefix the one that was invoked last, and
  // the last invoked among those that wrote a different value.
  std::vector<Latest> latest_of(std::vector<std::uint32_t> mutations) const;
  // Returns the last-invoked mutation in `latest` that completed before the observer began and
  // wrote a value other than the one it saw.
  std::optional<Overwriter> overwriter_of(std::uint32_t observer,
                                          const std::vector<Latest>& latest) const;
  // Returns at most `limit` possible writers of what the observer saw: the certain ones and then
  // the unknown ones, each with the latest invocation first.
  std::vector<std::uint32_t> possible_authors(std::uint32_t observer, std::size_t limit) const;
  // For a read that no write explains, returns a write of its value that was already overwritten,
  // or else one that began too late. Returns a sentinel if there is none or it read the initial
  // value.
  std::uint32_t surely_not_author(std::uint32_t observer) const;
  // Returns every mutation that may be the last before the observer.
  std::vector<std::uint32_t> possible_predecessors(std::uint32_t observer) const;
  // Returns the writers that a subset must keep along with the observer.
  std::vector<std::uint32_t> needed_by(std::uint32_t observer) const;
  // Returns an observer that no write explains, with its value's writer and the overwriter if they
  // exist; empty for any other operation.
  std::vector<std::uint32_t> contradiction_of(std::uint32_t observer) const;
  // Returns these operations plus, transitively, the writes that they may have observed, ascending.
  std::vector<std::uint32_t> closure_of(std::vector<std::uint32_t> numbers) const;

  std::span<const Sighting> sightings_;
  ModelState initial_;
  // The writers of one state, in order of invocation. Unknown writers are kept apart, since they
  // are never certainly overwritten.
  struct Writers {
    std::vector<std::uint32_t> certain;
    std::vector<std::int64_t> latest_completion;  // the running maximum over `certain`
    std::vector<std::uint32_t> unknown;
  };
  std::vector<std::uint32_t> all_writers_of(ModelState state) const;

  std::vector<Writers> writers_of_;  // by state
  // The operations that need each writer kept. It can be large, so it is made on first use.
  std::vector<std::vector<std::uint32_t>> dependents_;
  std::vector<Latest> latest_;
  std::vector<Latest> latest_blind_;  // the same for blind writes, which are easier to explain
};

}  // namespace faultrig
