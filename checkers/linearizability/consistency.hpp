// Linearizability and the weaker consistency models that use the same data models.
// checkers/promises.hpp lists these together with the causal ones.
//
// Linearizable implies sequential and, for registers, regular, which implies safe. Sequential and
// regular do not imply each other.
#pragma once

#include <memory>
#include <optional>
#include <string_view>

#include "checkers/checker.hpp"

namespace faultrig {

enum class Consistency { linearizable, sequential, regular, safe };

std::string_view to_string(Consistency consistency);
std::optional<Consistency> consistency_from(std::string_view word);

// Returns a checker for this consistency model. `regular` and `safe` apply only to registers;
// otherwise their verdict is unknown. Throws std::invalid_argument for an unknown model.
std::unique_ptr<Checker> make_consistency_checker(Consistency consistency, std::string_view model,
                                                  Value initial = {});

}  // namespace faultrig
