// Explains why an object's history is not linearizable: a minimal counterexample, the longest
// linearizable prefix, and why the model rejects each operation that could come next.
#pragma once

#include "checkers/linearizability/any_model.hpp"
#include "checkers/linearizability/object_judge.hpp"
#include "checkers/linearizability/search_result.hpp"

namespace faultrig {

// Builds the evidence for an object. `result` is the check that found the violation.
NotLinearizable explain_contradiction(const Subhistory& subhistory, const ObjectResult& result,
                                      const ModelFactory& models, const SearchLimits& limits);

}  // namespace faultrig
