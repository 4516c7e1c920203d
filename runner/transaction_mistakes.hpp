// Rules out mistakes in the setup that make a transaction read what no client wrote: old data, and
// numbers that come back as strings. Cost: a lookup for each access.
#pragma once

#include <span>
#include <string>

#include "checkers/history/operation.hpp"

namespace faultrig {

// Returns the mistake and what to do about it, or an empty string if none shows.
std::string explain_transactions(std::span<const Operation> operations, Time first_fault);

}  // namespace faultrig
