// Finds signs of lost or repeated work that the checker of `exactly_once` cannot count, because
// they depend on what a text means. They make the verdict unknown. Cost: linear in the history.
#pragma once

#include <set>
#include <span>
#include <string_view>

#include "checkers/history/operation.hpp"
#include "checkers/verdict.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// Returns whether the response says that another copy of the request is still running.
bool is_declined_as_in_progress(const Operation& request);

// Returns the elements whose first `f` was declined as a duplicate: in those words, as still in
// progress, or with the conflict that copies of accepted requests get. That is the truth if a proxy
// or the application has repeated the request, so it may have taken effect.
std::set<Value> elements_declined_as_done(std::span<const Operation> operations,
                                          std::string_view f);

// Makes the verdict unknown if a request was declined as a duplicate but never took effect, or if
// new rows such as "order-17-2", -17 or null seem to be second effects of repeated requests.
void doubt_unclear_effects(std::span<const Operation> operations, const RunRecord& record,
                           Verdict& verdict);

}  // namespace faultrig
