// Checks the [invariants] of a manifest: queries that must return no rows.
//
// An invariant that holds only eventually is polled after the final reads, until it returns no rows
// or they stop draining. The others run twice a second from a client host, and once more after
// that. The queries are not part of the history, so they work with every workload.
#pragma once

#include <memory>

#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"
#include "harness/run/run_observer.hpp"
#include "live/client_network.hpp"

namespace faultrig::live {

// Returns an observer that checks the invariants, or nullptr if there are none. The arguments must
// outlive it. It ends the run with a UsageError if the database keeps rejecting a query that has
// never worked.
std::unique_ptr<RunObserver> watch_sql_invariants(const TargetManifest& manifest,
                                                  const RunPlan& plan, ClientNetwork& network);

}  // namespace faultrig::live
