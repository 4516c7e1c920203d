// The input and the result of the polynomial algorithms for queues, stacks, bags, sets and lists.
// They are independent of the models, and a value is only a number.
//
// They are fast because inserted values are distinct ("unambiguous histories"), so each value
// identifies its insertion and no search is needed (Gibbons and Korach 1997, "Testing shared
// memories", section 4; Lee and Mathur 2025, "Efficient decrease-and-conquer linearizability
// monitoring"). The general search is in ../search.hpp.
#pragma once

#include <cstdint>
#include <limits>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/history/operation.hpp"

namespace faultrig {

enum class CollectionAction {
  insert,       // enqueue, push, append, add: always succeeds
  remove,       // a dequeue or pop that returned the value, or its removal from a set
  saw_empty,    // a dequeue or pop that found nothing
  saw_present,  // a set's `contains` that returned true
  saw_absent,   // a set's `contains` that returned false
  read_all,     // a read of the whole list or set
};

// The sentinel for a missing operation, value or gap throughout this folder.
namespace fast_numbers {
inline constexpr std::uint32_t none = std::numeric_limits<std::uint32_t>::max();
}

struct CollectionOperation {
  static constexpr std::uint32_t no_value = std::numeric_limits<std::uint32_t>::max();

  CollectionAction action = CollectionAction::insert;
  // This is `no_value` for saw_empty, read_all, and a dequeue or pop with an unknown outcome.
  std::uint32_t value = no_value;
  std::int64_t invoked_at = 0;                   // event indices, as in Operation; distinct
  std::int64_t completed_at = Operation::never;  // `never` if the outcome is unknown
  std::span<const std::uint32_t> contents = {};  // what a read_all returned; not owned

  bool is_certain() const { return completed_at != Operation::never; }
};

// The result of a polynomial algorithm. It can be checked independently: it has an order to replay,
// or a counterexample that is small enough for brute force.
struct FastVerdict {
  // False if the algorithm cannot decide this history. Only `reason` is then meaningful.
  bool is_applicable = false;
  bool is_linearizable = false;
  // Why the algorithm does not apply, or the kind of violation. It points to a string literal.
  std::string_view reason = {};
  // The indices of operations that are not linearizable by themselves, ascending. Reads of the
  // whole collection must first be stripped of the values that were inserted by other operations.
  // (Dropping a value or an observation from a legal order leaves a legal order.)
  std::vector<std::uint32_t> contradiction = {};
  // A linearization, as indices of operations. It has every certain operation once, and the unknown
  // ones that must have happened.
  std::vector<std::uint32_t> order = {};
};

// Returns a verdict that the algorithm cannot decide this history.
FastVerdict not_applicable(std::string_view reason);
// Returns a "not linearizable" verdict for the anomaly `pattern`, with the operations at
// `positions` as its counterexample.
FastVerdict contradicted(std::string_view pattern, std::vector<std::uint32_t> positions);
// Returns a "linearizable" verdict, with `order` as its linearization.
FastVerdict linearizable_as(std::vector<std::uint32_t> order);

}  // namespace faultrig
