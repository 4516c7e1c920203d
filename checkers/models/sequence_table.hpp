// Interns states that are sequences of numbers, such as a queue's content or a sorted set. Equal
// sequences get the same number, so that a search recognizes states that it has visited.
// Transitions are cached, so repeating one is a lookup. Cost: a new state takes time and memory
// linear in its length.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <unordered_map>
#include <vector>

#include "checkers/models/model.hpp"

namespace faultrig {

class SequenceTable {
 public:
  using Sequence = std::vector<std::uint32_t>;

  // Returns the sequence's state number, and assigns the next one if the sequence is new.
  ModelState number_of(Sequence content);
  const Sequence& content(ModelState state) const { return *contents_[state]; }

  // Returns the state with `item` appended.
  ModelState with_back(ModelState state, std::uint32_t item);
  // Returns the state with `item` inserted in sorted order, even if it is already present.
  ModelState with_sorted(ModelState state, std::uint32_t item);
  ModelState without_front(ModelState state);
  ModelState without_back(ModelState state);
  // Returns the state with one copy of `item` removed. The state must be sorted and contain it.
  ModelState without(ModelState state, std::uint32_t item);
  // Returns whether the state, which must be sorted, contains `item`.
  bool holds_sorted(ModelState state, std::uint32_t item) const;

  std::size_t bytes() const { return bytes_; }

 private:
  enum class Step : std::uint64_t { back, sorted, front_out, back_out, out };
  struct Hash {
    std::size_t operator()(const Sequence& sequence) const;
  };
  // Returns the state that `change` turns this one into, cached by `step`, `state` and `item`.
  template <typename Change>
  ModelState after(Step step, ModelState state, std::uint32_t item, Change change);

  std::unordered_map<Sequence, ModelState, Hash> numbers_;
  std::vector<const Sequence*> contents_;  // keys of numbers_, whose addresses are stable
  std::unordered_map<std::uint64_t, ModelState> successors_[5];
  std::size_t bytes_ = 0;
};

}  // namespace faultrig
