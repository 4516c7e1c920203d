// What an anomaly often comes from, in one sentence that says no more than "often". For runs of
// which nothing better is known: a simulated one is compared with planted bugs
// (runner/hints/signature).
#pragma once

#include <string>
#include <string_view>

#include "checkers/evidence.hpp"
#include "harness/run/run_record.hpp"
#include "reports/anomaly.hpp"

namespace faultrig {

// Empty where nothing can be said.
std::string pitfall_of(Shape shape);
std::string pitfall_of(const BrokenProperties& evidence, std::string_view checker);
std::string pitfall_of(const BrokenInvariant& broken);
std::string pitfall_of_causality();
std::string pitfall_of_totals();

}  // namespace faultrig
