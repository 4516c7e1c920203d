// The condition of a predicate read, in Elle's notation.
//
//   :true        every row
//   [:= 5]       the rows that hold 5
//   [:mod 3 2]   the rows whose value leaves 2 when it is divided by 3
#pragma once

#include <cstdint>
#include <optional>

#include "checkers/history/value.hpp"

namespace faultrig {

struct RowPredicate {
  enum class Kind { all, equal, remainder };

  Kind kind = Kind::all;
  Value operand = {};        // the value or the remainder
  std::int64_t modulus = 0;  // positive for Kind::remainder

  // Returns whether the row's value satisfies the predicate. Nil and deleted_row() never match.
  bool matches(const Value& row) const;
};

// Parses a predicate. Returns nullopt for an unsupported form.
std::optional<RowPredicate> row_predicate_from(const Value& text);

// Returns the tombstone value that a delete writes. No client can write it.
const Value& deleted_row();

// Returns `row` modulo `modulus`, which is never negative; nil if the row is not an integer.
Value remainder_of(const Value& row, std::int64_t modulus);

}  // namespace faultrig
