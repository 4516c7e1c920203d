// Leaves HTTP headers out of the operations that a report quotes.
//
// The requests of a Lua workload are part of the history, and their headers often hold credentials.
// The history keeps them, since checks and replays may need them. Cost: linear.
#pragma once

#include <span>
#include <vector>

#include "checkers/history/operation.hpp"

namespace faultrig {

// Returns `operations` if none has headers, and otherwise a copy without them in `storage`.
std::span<const Operation> without_http_headers(std::span<const Operation> operations,
                                                std::vector<Operation>& storage);

}  // namespace faultrig
