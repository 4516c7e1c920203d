// Checks the [invariants] of a manifest: queries that must return no rows.
//
// Each runs twice a second from a client host, and once more after the final reads. One that holds
// only eventually runs then, until it returns nothing or its rows have stopped draining. The
// queries are no part of the history, so they work with every workload.
#pragma once

#include <memory>

#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"
#include "harness/run/run_observer.hpp"
#include "live/client_network.hpp"

namespace faultrig::live {

// nullptr if there are none. All must outlive it. It ends the run with a UsageError if the database
// keeps rejecting a query that has never worked.
std::unique_ptr<RunObserver> watch_sql_invariants(const TargetManifest& manifest,
                                                  const RunPlan& plan, ClientNetwork& network);

}  // namespace faultrig::live
