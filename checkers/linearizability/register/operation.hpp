// The input of the register algorithms. It can express any model whose state is the last value
// written (register, cas-register, or a key of a map without appends). Unknown reads and failed
// operations must already have been removed.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "checkers/history/operation.hpp"
#include "checkers/models/model.hpp"

namespace faultrig {

// Whether the caller needs the linearization, or only the verdict, which takes less time and
// memory.
enum class Wanted { order, verdict };

struct RegisterOperation {
  enum class Kind : std::uint8_t {
    read,      // saw `expected`
    write,     // wrote `desired`
    cas,       // found `expected` and wrote `desired`
    mismatch,  // saw anything but `expected` (a cas that did not match)
    append,    // appended `desired`, a suffix number of GrowingValues
  };
  // In a register with appends, the state for all values that are not a prefix of an observed one.
  static constexpr ModelState lost = 0;

  Kind kind = Kind::read;
  ModelState expected = 0;
  ModelState desired = 0;
  std::int64_t invoked_at = 0;    // an event index; distinct and ascending within a history
  std::int64_t completed_at = 0;  // Operation::never when unknown

  // Returns whether the operation completed with ok, and so is not indeterminate.
  bool is_certain() const { return completed_at != Operation::never; }
  // Returns whether it is a successful cas that changes the value. A cas from a value to itself
  // counts as a read; see `is_look`.
  bool is_cas() const { return kind == Kind::cas && expected != desired; }
  bool is_append() const { return kind == Kind::append; }
  // Returns whether it mutates without reading, and so is legal in every state.
  bool is_blind() const { return kind == Kind::write || kind == Kind::append; }
  bool is_mutation() const { return is_blind() || is_cas(); }
  // Returns whether it observes one state and keeps it: a read, or a cas from a value to itself.
  bool is_look() const { return kind == Kind::read || (kind == Kind::cas && expected == desired); }
};

// Returns, for each operation, whether it can affect the verdict. That is false only for unknown
// mutations whose value nothing observes, since a linearization is also legal without them.
//
// An unknown cas counts as an observer only if it matters itself, so this iterates to a fixpoint. A
// cas mismatch may have observed any value. Cost: O(n) for each link of the longest chain of
// unknown cas. Implemented in unknown_writes.cpp.
std::vector<bool> which_matter(std::span<const RegisterOperation> operations);

}  // namespace faultrig
