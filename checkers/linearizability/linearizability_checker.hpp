// Checks whether each object of a history behaved as if it ran one operation at a time, in an order
// that respects real time (Herlihy and Wing 1990). Keys are checked in parallel. An invalid verdict
// comes with the longest linearizable prefix and a minimal counterexample.
//
// The budget is shared evenly among the keys, a little at first, and what is left goes to those
// that need more. Once a key is invalid, the others get nothing further. So a verdict depends on
// the budget but never on timing, unless the caller stops the check.
#pragma once

#include <memory>
#include <stop_token>
#include <string>
#include <string_view>

#include "checkers/checker.hpp"

namespace faultrig {

struct LinearizabilityOptions {
  // If set, a valid verdict carries a Linearization, which is verified independently.
  bool keep_order = false;
  // A stop request ends the check soon, and leaves undecided keys unknown. Checkers have no clock,
  // so this is how a caller implements a timeout or an interrupt.
  std::stop_token stop = {};
};

// Returns a checker for a model of model_catalog(). `initial` is every object's value before the
// first operation. Throws std::invalid_argument for an unknown model.
std::unique_ptr<Checker> make_linearizability_checker(std::string_view model, Value initial = {},
                                                      LinearizabilityOptions options = {});

}  // namespace faultrig
