// Turns an SQL anomaly into scripts that reproduce it without faultrig: statements to type by hand,
// a shell script, and a spec for PostgreSQL's isolation tester.
#pragma once

#include <string>

#include "checkers/evidence.hpp"
#include "harness/sql_schedule.hpp"
#include "harness/transcript.hpp"

namespace faultrig {

struct SqlReproduction {
  SqlSchedule schedule;
  SqlReplayResult play;          // the recorded execution of the schedule
  NotIsolated::Anomaly anomaly;  // the anomaly in that execution
  int repetitions = 0;
  int failures = 0;  // how many of the repetitions showed it
};

// Returns the statements to type by hand, with each one's session and result in comments.
std::string sql_script(const SqlReproduction& found, const SqlSetup& setup);
// Returns a shell script that runs the schedule. The script exits with 1 if the server responds as
// it did in the recorded execution, with 0 if it does not, and with 2 if it cannot be reached
// or returns an error other than a conflict.
std::string sql_shell_script(const SqlReproduction& found, const SqlSetup& setup);
// Returns a spec for PostgreSQL's isolation tester that runs the anomaly's statements in order.
std::string isolation_tester_spec(const SqlReproduction& found, const SqlSetup& setup);

}  // namespace faultrig
