// A main phase that is an explicit list of operations, each with its worker and time. Shrinking
// reduces a random load to such a list, and users can write one to test an exact scenario.
//
//   [[workload.script]]  at_ns = 1250000000  worker = 3  f = "write"  key = 0  value = 7
//
// Times count from the start of the main phase. An operation waits if its worker is still busy.
#pragma once

#include <span>
#include <vector>

#include "checkers/history/operation.hpp"
#include "harness/generators/generator.hpp"
#include "harness/plan/options.hpp"

namespace faultrig {

struct ScriptedOperation {
  Time at{};
  WorkerId worker = 0;
  std::string f;
  std::optional<Value> key;
  Value value;
  friend bool operator==(const ScriptedOperation&, const ScriptedOperation&) = default;
};

// Parses the steps. Throws UsageError for a missing or unknown key, an `f` that is not in `kinds`,
// or a worker outside 0 ... clients - 1.
std::vector<ScriptedOperation> read_operation_script(const std::vector<Options>& steps,
                                                     const std::vector<std::string>& kinds,
                                                     int clients);
// The step that read_operation_script turns into this operation.
Options to_step(const ScriptedOperation& operation);

// Returns a generator that runs the script and then ends. The script need not be sorted. One
// worker's operations at the same instant keep their order.
GeneratorPtr scripted_operations(std::vector<ScriptedOperation> script);

}  // namespace faultrig
