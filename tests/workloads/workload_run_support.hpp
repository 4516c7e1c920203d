// Runs the register workloads against an in-memory store.
#pragma once

#include "tests/workloads/store_support.hpp"

namespace faultrig {

// Like run_against. With `stale`, every 40th read returns the key's previous value.
Ran run(const RunPlan& plan, Workload& workload, bool stale = false, Duration refuse_for = {});

}  // namespace faultrig
