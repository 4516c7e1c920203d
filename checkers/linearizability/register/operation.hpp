// What the procedures for one register work on: the operations of any model whose state is always
// what the last mutation wrote (register, cas-register, a key of a map without appends), freed of
// the model. Unknown reads and failed operations are left out before.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "checkers/history/operation.hpp"
#include "checkers/models/model.hpp"

namespace faultrig {

// The order of a long history takes time and memory that a mere verdict can save.
enum class Wanted { order, verdict };

struct RegisterOperation {
  enum class Kind : std::uint8_t {
    read,      // saw `expected`
    write,     // left `desired`, whatever was there
    cas,       // found `expected`, left `desired`
    mismatch,  // saw anything but `expected` (a cas that did not match)
    append,    // joined `desired`, a suffix of GrowingValues, to what was there
  };
  // Where something is appended: every value that no answer needs, and none that grows out of it.
  static constexpr ModelState lost = 0;

  Kind kind = Kind::read;
  ModelState expected = 0;
  ModelState desired = 0;
  std::int64_t invoked_at = 0;    // in order and distinct over a history
  std::int64_t completed_at = 0;  // Operation::never when unknown

  bool is_certain() const { return completed_at != Operation::never; }
  bool is_cas() const { return kind == Kind::cas && expected != desired; }
  bool is_append() const { return kind == Kind::append; }
  // Possible in every state, and sees none.
  bool is_blind() const { return kind == Kind::write || kind == Kind::append; }
  bool is_mutation() const { return is_blind() || is_cas(); }
  // Needs one state and leaves it: a read, or a cas from a value to itself.
  bool is_look() const { return kind == Kind::read || (kind == Kind::cas && expected == desired); }
};

// Unknown mutations that cannot matter: nobody looks for what they leave, so an order with one of
// them (which the next mutation must follow at once, seen by nobody) is as good without it.
//
// An unknown cas looks for its premise only if it matters itself; so this goes on until nothing
// changes any more. Where somebody saw "anything but", any value may be looked for. Cost: O(n)
// for each link of the longest chain of unknown cas.
// Implemented in unknown_writes.cpp.

// By position; true for all that are certain.
std::vector<bool> which_matter(std::span<const RegisterOperation> operations);

}  // namespace faultrig
