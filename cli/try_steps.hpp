// The requests that `faultrig try` sends, what it expects of each, and its advice on a mismatch.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/generators/basics.hpp"
#include "harness/plan/plan.hpp"

namespace faultrig {

struct TryStep {
  OperationSpec operation;
  std::optional<Value> expected = {};  // of a read
  bool must_fail = false;
  int worker = 0;  // any but the first only shows whether its node serves requests
};

// Empty for a workload that has none; its own generator is used then. The first step is harmless to
// repeat. Operations whose weight is 0 are left out.
std::vector<TryStep> try_steps(const RunPlan& plan);

// What is wrong with the outcome of a step and what to do, in sentences; empty if nothing is.
std::string problem_with(const TryStep& step, const Event& outcome, bool is_http);

}  // namespace faultrig
