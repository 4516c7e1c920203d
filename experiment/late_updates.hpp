// Reads from a history whether the system shows its own acknowledged updates only after a delay.
// What the last reads of such a system lack may still be on its way.
//
// Cost: a lookup for each element in a response. A read also visits those that its node lacks.
#pragma once

#include <span>

#include "checkers/history/operation.hpp"

namespace faultrig {

// Whether a node of a set acknowledged an element, left it out of a later read, and then showed it.
bool shows_adds_late(std::span<const Operation> operations);
// Whether a queue acknowledged an item, was then found empty, and delivered the item later still.
bool delivers_items_late(std::span<const Operation> operations);

}  // namespace faultrig
