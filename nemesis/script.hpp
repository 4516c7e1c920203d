// Converts the [[nemesis.script]] steps of a plan to a schedule, and recorded faults back to steps.
//
// A recorded fault replays exactly, because the injector stores its resolved targets, parameters
// and start time (FaultRecord::order), and because random schedules use whole milliseconds, as
// steps do. In live runs the times are rounded.
#pragma once

#include <vector>

#include "harness/faults/fault_injector.hpp"
#include "harness/generators/generator.hpp"
#include "harness/plan/plan.hpp"
#include "nemesis/choice.hpp"

namespace faultrig {

// Parses the script's faults. Throws UsageError for an unknown or unsupported fault or option.
std::vector<ScriptedFault> read_script(const RunPlan& plan, const FaultScene& scene);
// Returns the generator that runs a script. `random` decides what a step leaves unspecified.
GeneratorPtr scripted_faults(const std::vector<ScriptedFault>& script, std::size_t nodes,
                             const Random& random, std::shared_ptr<TriggerLog> triggers = nullptr);

// Returns the script step that replays a recorded fault, which must have an `order`. A fault that
// was still active lasts until `end`, the end of the main phase.
Options script_step(const FaultRecord& record, Time end);

}  // namespace faultrig
