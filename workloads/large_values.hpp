// Large values, by the workload option `value_bytes`. On the wire the integer 42 becomes a string
// of that length, "42:" and then letters; in the history it stays 42. A string that comes back
// changed is not converted, so the checkers see a value that nobody wrote.
//
// Cost: linear in the size of each request and reply.
#pragma once

#include <cstddef>
#include <memory>

#include "harness/client.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"

namespace faultrig {

// Returns the option `value_bytes`, or 0 if values are plain integers. Throws UsageError.
std::size_t read_value_bytes(const RunPlan& plan);

// Throws UsageError unless the manifest says that the system stores values of the plan's size. A
// system that expects integers might store something else, which would look like an anomaly.
void refuse_large_values(const RunPlan& plan, const TargetManifest& manifest);

// Wraps a codec so that its integer values travel as strings of `bytes` bytes.
std::unique_ptr<ClientCodec> with_large_values(std::unique_ptr<ClientCodec> codec,
                                               std::size_t bytes);

}  // namespace faultrig
