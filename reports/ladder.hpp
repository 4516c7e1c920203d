// Checks a history against every consistency model, and reports the strongest that hold for the
// whole history and for each key.
#pragma once

#include <string>
#include <string_view>

#include "checkers/budget.hpp"
#include "checkers/history/history.hpp"

namespace faultrig {

// Returns indented lines that say for each consistency model whether it holds, and if not, why.
// Cost: that of every checker, twice if there are several keys. `budget` applies to each model for
// the whole history, and is then divided among the keys.
std::string ladder_words(const History& history, std::string_view model, const Value& initial,
                         const CheckBudget& budget);

}  // namespace faultrig
