// Checks that `generate` never returns the same id twice, like Jepsen's unique-ids. Only
// acknowledged operations count, and each key is a separate id space. Cost: linear.
#pragma once

#include <memory>

#include "checkers/checker.hpp"

namespace faultrig {

std::unique_ptr<Checker> make_unique_ids_checker();

}  // namespace faultrig
