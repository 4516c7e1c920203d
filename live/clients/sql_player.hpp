// Sends the statements of a schedule (harness/sql_schedule.hpp) one at a time, each transaction in
// a session of its own. It uses only the tables of the run's own clients.
//
// A statement that waits for a lock ends the play. Such an order adds little, since the statement
// could as well have been sent once the lock was free, and a script without waits is one that a
// person can type. Once the server has shown that row locks block, steps wait for their turn.
#pragma once

#include <memory>

#include "harness/sql_schedule.hpp"
#include "harness/transcript.hpp"
#include "live/client_network.hpp"
#include "live/clients/client_run.hpp"

namespace faultrig::live {

// Returns a function that executes a schedule, and throws EnvironmentError if it cannot set up its
// tables. The run must have SQL clients, and both arguments must outlive the result.
SqlReplayFunction sql_player(const ClientRun& run, ClientNetwork& network);

}  // namespace faultrig::live
