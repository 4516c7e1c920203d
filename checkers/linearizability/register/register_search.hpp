// Decides whether the history of one register is linearizable.
//
// It runs the frontier search (frontier.hpp) in rounds until one decides: a narrow beam, which
// quickly accepts most linearizable histories; the relaxed search, which quickly rejects most
// others; wider beams; and the exact search with the remaining budget. So either verdict is proved,
// and only the histories in between pay the full cost of high concurrency.
//
// Cost: linear in the length for a fixed concurrency; at worst exponential in the concurrency.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "checkers/linearizability/register/growing_values.hpp"
#include "checkers/linearizability/register/operation.hpp"
#include "checkers/linearizability/search_result.hpp"

namespace faultrig {

struct RegisterVerdict {
  SearchResult result;         // its order holds indices into the given operations
  std::string_view procedure;  // "frontier search, beam of 16" ...
};

// Checks whether a register's history is linearizable, by increasingly thorough frontier searches.
// Returns nullopt if more operations overlap than a frontier has slots. The operations must be in
// order of invocation, with distinct event indices and no unknown reads. `growing` defines the
// states of a register with appends.
std::optional<RegisterVerdict> search_register(std::span<const RegisterOperation> operations,
                                               ModelState initial, const SearchLimits& limits,
                                               GrowingValues* growing = nullptr,
                                               Wanted wanted = Wanted::order);

}  // namespace faultrig
