// The input and the result of the polynomial procedures.
#pragma once

#include <cstdint>
#include <limits>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/history/operation.hpp"

namespace faultrig {

// What the polynomial procedures judge: operations on a collection (queue, stack, bag, set, list),
// freed of models and values: a value is a number, told apart from others and nothing more.
//
// They are fast because insertions are distinct ("unambiguous histories"): who put a value in is
// known from the value alone, so that no search is needed (Gibbons and Korach 1997, "Testing shared
// memories", section 4; Lee and Mathur 2025, "Efficient decrease-and-conquer linearizability
// monitoring"). The general search is one room up, in search.hpp.

enum class CollectionAction {
  insert,       // enqueue, push, append, add: always succeeds
  remove,       // dequeue, pop: what it took; in a set: take this value out
  saw_empty,    // a dequeue or pop that found nothing
  saw_present,  // a set's `contains` that said true
  saw_absent,   // and false
  read_all,     // a read of the whole list or set
};

// The number that stands for no operation, value or gap, wherever this room keeps numbers.
namespace fast_numbers {
inline constexpr std::uint32_t none = std::numeric_limits<std::uint32_t>::max();
}

struct CollectionOperation {
  static constexpr std::uint32_t no_value = std::numeric_limits<std::uint32_t>::max();

  CollectionAction action = CollectionAction::insert;
  std::uint32_t value =
      no_value;                 // no_value: a remove whose answer never came, saw_empty, read_all
  std::int64_t invoked_at = 0;  // event indices, as in Operation; distinct
  std::int64_t completed_at = Operation::never;  // `never`: may yet happen, or not
  std::span<const std::uint32_t> contents = {};  // of a read_all; not owned

  bool is_certain() const { return completed_at != Operation::never; }
};

// What a polynomial procedure answers, always with something that can be checked without it: an
// order to replay, or a contradiction small enough to try every order of.
// Implemented in fast_verdict.cpp.

struct FastVerdict {
  // False when the procedure cannot tell; then nothing but `reason` counts. Ask the search.
  bool is_applicable = false;
  bool is_linearizable = false;
  // Why it cannot tell, or the pattern of the contradiction in a few words; a literal.
  std::string_view reason = {};
  // Positions of operations, ascending, that no order explains: they alone, once every value whose
  // insertion is in the history but not among them is dropped from whole reads, are not
  // linearizable. (Dropping a value, or an observation, from a legal order leaves a legal order.)
  std::vector<std::uint32_t> contradiction = {};
  // Positions in an order that is legal and keeps real time: every certain operation once, and
  // unknown ones that must have happened; the other unknown ones never happen.
  std::vector<std::uint32_t> order = {};
};

FastVerdict not_applicable(std::string_view reason);
FastVerdict contradicted(std::string_view pattern, std::vector<std::uint32_t> positions);
FastVerdict linearizable_as(std::vector<std::uint32_t> order);

}  // namespace faultrig
