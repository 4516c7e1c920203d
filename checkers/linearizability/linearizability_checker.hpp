// Checks whether each object of a history behaved as if it took one operation at a time, in an
// order that keeps real time (Herlihy and Wing 1990). Splits by key, searches the keys in
// parallel, and proves an invalid by the longest prefix and a minimal core.
//
// The budget is dealt out evenly to the keys, a little at first: once a key is refuted the whole
// is, and the others get no more than they had. What is left over goes to those that need more. So
// a verdict depends on the budget but never on timing, unless somebody asks the check to stop.
#pragma once

#include <memory>
#include <stop_token>
#include <string>
#include <string_view>

#include "checkers/checker.hpp"

namespace faultrig {

struct LinearizabilityOptions {
  // A valid verdict carries a Linearization, verified by a procedure of its own.
  bool keep_order = false;
  // Asked to stop, the check ends soon, and what is open then is unknown: for who wants it to end
  // in so many seconds, or on a key press. Checkers have no clock.
  std::stop_token stop = {};
};

// `initial` is what every object holds before the first operation. Names as in model_catalog().
// Throws std::invalid_argument for an unknown one.
std::unique_ptr<Checker> make_linearizability_checker(std::string_view model, Value initial = {},
                                                      LinearizabilityOptions options = {});

}  // namespace faultrig
