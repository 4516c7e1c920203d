// The common part of checking a grow-only list or set whose reads return everything. Once the reads
// are lined up from the smallest to the largest, each operation belongs to a stage:
//
//     stage   0        1         2         3           4         5
//           read []  append a  read [a]  append b  read [a,b]  values nobody read
//
// Every legal order goes through the stages one by one, so the history is linearizable exactly when
// no operation precedes, in real time, one of an earlier stage; within a stage any order that keeps
// real time will do. An insertion of unknown outcome happened if its value was read and is left out
// otherwise; a read without an answer is left out.
//
// Cost: O(n log n) for ranking events; linear beyond, in the operations and in the sizes of reads.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "checkers/linearizability/fast/collection_operation.hpp"
#include "checkers/linearizability/fast/event_ranks.hpp"

namespace faultrig {

class GrowingReads {
 public:
  static constexpr std::uint32_t none = UINT32_MAX;

  // Throws as rank_events.
  explicit GrowingReads(std::span<const CollectionOperation> operations);

  // Returns a "not applicable" verdict if the algorithm cannot decide this history.
  const std::optional<FastVerdict>& refusal() const { return refusal_; }

  // Returns the positions of the certain reads.
  const std::vector<std::uint32_t>& reads() const { return reads_; }
  std::span<const std::uint32_t> contents(std::uint32_t read) const {
    return operations_[read].contents;
  }
  // Returns the exclusive upper bound of the value numbers.
  std::size_t numbers() const { return insert_.size(); }
  // Returns the number of a value, or `none` if it was never inserted.
  std::uint32_t number_of(std::uint32_t value) const {
    const std::uint32_t number = numbers_.of(value);
    return number == ValueNumbers::none || insert_[number] == none ? none : number;
  }
  // Returns the position of the operation that inserted the value with this number.
  std::uint32_t insert(std::uint32_t number) const { return insert_[number]; }

  // Decides a history whose reads are known to form a chain.
  // - `size`, by position: how many values each read returned.
  // - `seen`, by value number: the size of the smallest read with the value or, in a list, its
  //   position counted from 1. It is `none` if the value was never read.
  // - `seen_by`, by value number: a read with that value and with none of a later stage.
  FastVerdict decide(std::span<const std::uint32_t> size, std::span<const std::uint32_t> seen,
                     std::span<const std::uint32_t> seen_by) const;

 private:
  struct Inversion {
    std::uint32_t earlier;  // the operation of the earlier stage
    std::uint32_t later;    // that of the later stage, which precedes `earlier` in real time
  };
  // Returns the positions of the operations that have a stage, sorted by stage and then invocation.
  std::vector<std::uint32_t> in_stages(std::span<const std::uint32_t> stage) const;
  // Returns the first pair in `order` that contradicts real time, if any.
  std::optional<Inversion> inversion(std::span<const std::uint32_t> order) const;
  // Builds the "not linearizable" verdict for two operations whose required order contradicts real
  // time. The counterexample includes the read or insertion that forces that order.
  FastVerdict refute(Inversion inversion, std::span<const std::uint32_t> stage,
                     std::span<const std::uint32_t> seen_by) const;

  std::span<const CollectionOperation> operations_;
  EventRanks ranks_;
  ValueNumbers numbers_;
  std::vector<std::uint32_t> insert_;  // position, by number
  std::vector<std::uint32_t> reads_;
  std::optional<FastVerdict> refusal_;
};

}  // namespace faultrig
