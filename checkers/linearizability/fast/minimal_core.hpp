// Shrinks a failing list until no element can be removed. Binary search finds the shortest prefix
// that fails. Its last element is needed, and the search continues among those before it (as
// QuickXplain, Junker 2004, does with preferences). Cost: k log n tests for a core of k elements.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <vector>

namespace faultrig {

// Returns a minimal subset of `elements` for which `fails` holds. `fails` must be monotone: a
// superset of a failing list fails too. Once the tested lists total more than `work` elements, it
// returns a subset that fails but may not be minimal.
std::vector<std::uint32_t> minimal_core(
    std::vector<std::uint32_t> elements, std::size_t work,
    const std::function<bool(std::span<const std::uint32_t>)>& fails);

}  // namespace faultrig
