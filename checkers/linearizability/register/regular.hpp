// Checks regular and safe registers (Lamport 1986, "On interprocess communication"), with multiple
// writers as in the weakest condition of Shao, Pierce and Welch 2003 ("Multi-writer consistency
// conditions for shared memory objects").
//
// *regular*: a read returns a value whose write began before the read ended, and that was not
// surely overwritten before the read began (or the initial value, if no write ended before).
// *safe*: the same for reads that overlap no write; any other may return anything.
// A cas counts as both a read and a write. Cost: O(n log n).
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "checkers/linearizability/register/operation.hpp"

namespace faultrig {

enum class ReadPromise { regular, safe };

// Returns the index of the first read, in order of completion, that violates the guarantee, if any.
std::optional<std::uint32_t> broken_read(std::span<const RegisterOperation> operations,
                                         ModelState initial, ReadPromise promise);

}  // namespace faultrig
