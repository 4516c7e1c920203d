// What every workload takes of a plan beside its own options: plain values, read once.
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

// The operations of `load`, as fast as the clients can send them during a burst.
GeneratorPtr in_bursts(const Bursts& bursts, GeneratorPtr load);

struct WorkloadSettings {
  int nodes = 1;
  int clients = 1;
  int rate = 0;                             // operations a second in all; 0: as fast as possible
  std::chrono::milliseconds settle{};       // patience of the final reads
  std::chrono::milliseconds convergence{};  // in which the nodes come to agree; 0: not promised
  std::vector<ScriptedOperation> script;    // instead of a random load; empty: none
  std::optional<Bursts> bursts = {};        // instead of a steady rate
};

// `kinds` are what a script may hold. Throws UsageError, with its place, for a step that is wrong.
WorkloadSettings read_workload_settings(const RunPlan& plan, const std::vector<std::string>& kinds);

// The keys that the script names, ascending.
std::vector<std::int64_t> scripted_keys(const WorkloadSettings& settings);

}  // namespace faultrig
