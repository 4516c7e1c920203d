// The settings that every workload takes from a plan, apart from its own options, and the pacing of
// a load in bursts.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/generators/generator.hpp"
#include "harness/plan/plan.hpp"
#include "workloads/operation_script.hpp"

namespace faultrig {

// Load that comes in bursts, with silence between them. A steady load hides bugs, because the next
// write or snapshot repairs a replica that is stuck.
//
// Sizes and silences are drawn log-uniformly. Each fault starts a burst as well, so that requests
// are in flight when it is injected and it has traffic to act on. A burst goes on, slowly, until
// one of its updates has succeeded, so silence never hides whether the system serves.
// Cost: constant for each operation.
struct Bursts {
  std::int64_t max_size = 1'000;  // operations
  std::chrono::milliseconds max_silence{4'000};
};

// Paces `load` in bursts, during which the clients send as fast as they can.
GeneratorPtr in_bursts(const Bursts& bursts, GeneratorPtr load);

struct WorkloadSettings {
  int nodes = 1;
  int clients = 1;
  int rate = 0;                             // total operations per second; 0: unlimited
  std::chrono::milliseconds settle{};       // the timeout of the final reads
  std::chrono::milliseconds convergence{};  // the deadline for the nodes to agree; 0: none
  std::vector<ScriptedOperation> script;    // instead of a random load; empty: none
  std::optional<Bursts> bursts = {};        // instead of a steady rate
  bool compares_final_values = false;       // see the function of that name
};

// Whether the nodes of a user's counter or bank must return equal values after `plan.convergence`.
bool compares_final_values(const RunPlan& plan);

// Extracts the settings that all workloads share, such as clients, rate and script. `kinds` lists
// the operations that a script may use. Throws UsageError with the location of an invalid step.
WorkloadSettings read_workload_settings(const RunPlan& plan, const std::vector<std::string>& kinds);

// The integer keys that the script names, ascending.
std::vector<std::int64_t> scripted_keys(const WorkloadSettings& settings);

}  // namespace faultrig
