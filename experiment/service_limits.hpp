// Limits on availability, latency, errors and rate, and whether the harness kept the rate that they
// assume.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/operation.hpp"
#include "checkers/verdict.hpp"
#include "experiment/checked_run.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// Limits on latency, errors and rate that decide a run's verdict, as load testers have them:
//
//   p99 < 200ms, errors < 1%, read p95 < 20ms, rate > 100
//
// Figures: p50, p90, p95, p99, p99.9 and max of the time to a successful answer; errors, the share
// of requests that no node did or declined with a reason; rate, successes a second. A kind of
// operation in front narrows a limit to it. All requests of the main phase count, those under
// faults included.

struct ServiceLimit {
  enum class Figure { latency, errors, rate };
  std::string words;  // as it was written
  std::string kind;   // of operations; empty: all
  Figure figure = Figure::latency;
  double quantile = 0;   // of latency: 0.99; 1 is the worst
  bool is_below = true;  // what was measured must be below the amount, else above it
  double amount = 0;     // milliseconds, a share from 0 to 1, or successes a second
};

// Throws UsageError for what is no limit.
std::vector<ServiceLimit> read_service_limits(std::string_view text);

// Invalid when one is missed, unknown when one could not be measured. Cost: O(n) a limit.
Verdict check_service_limits(const std::vector<ServiceLimit>& limits,
                             std::span<const Operation> operations, const RunRecord& record);

// How many of the requests must succeed: --availability.
//
// Requests do not count where a fault kept them from the node, or the node from answering: a client
// that is cut off, a node that is killed or stands still. Partitions between nodes are no excuse.
//
// Source: Maelstrom's checker of availability.

// The share that "total" or a number from 0 to 1 names. Nothing for any other text.
std::optional<double> availability_in(const std::string& text);

// Unknown where no request could reach its node.
Verdict check_availability(const JudgedRun& run, double asked);

// Latency, throughput, availability and messages per operation describe the system only if the
// harness sent the load that the plan asks for. A slow system that keeps all clients busy is not
// the harness's delay (harness/run/interpreter.hpp), and still misses its limits.

// Makes the verdict on a limit unknown, whether the limit was met or missed, if the harness lost
// more than a fifth of the main phase.
void doubt_if_rate_was_missed(const RunRecord& record, Verdict& verdict);

}  // namespace faultrig
