// Random histories in the input format of the register checkers, and a brute-force reference.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checkers/linearizability/register/operation.hpp"

namespace faultrig::testing {

struct RegisterShape {
  int operations = 8;
  int clients = 4;
  int values = 3;  // 0: each write writes a value of its own
  int unknown_percent = 0;
  bool with_mismatches = false;
  // The share of read-only operations that return a random result.
  int wrong_percent = 0;
};

// Omits read-only operations with an unknown outcome, as the checkers require.
std::vector<RegisterOperation> random_register_history(const RegisterShape& shape,
                                                       std::uint64_t seed);

// Tries every order, with every subset of the unknown operations. For up to about 9 operations.
bool has_order_by_brute_force(const std::vector<RegisterOperation>& operations, ModelState initial);

// Returns an empty string if the order is legal. With `complete`, it must also contain every
// operation that certainly took effect.
const char* what_is_wrong_with(const std::vector<std::uint32_t>& order,
                               const std::vector<RegisterOperation>& operations, ModelState initial,
                               bool complete);

// Formats one operation per line, for failure messages.
std::string draw(const std::vector<RegisterOperation>& operations);

}  // namespace faultrig::testing
