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

// A limit on latency, errors or throughput, like the thresholds of load testers:
//
//   p99 < 200ms, errors < 1%, read p95 < 20ms, rate > 100
//
// p50, p90, p95, p99, p99.9 and max are latencies of successful requests. `errors` is the fraction
// of requests that were refused or whose outcome is unknown. `rate` is successes per
// second. A leading operation name restricts the limit to that operation. All requests of the main
// phase count, including those under faults.
struct ServiceLimit {
  enum class Figure { latency, errors, rate };
  std::string words;  // the limit as the user wrote it
  std::string kind;   // the operation that it applies to; empty for all
  Figure figure = Figure::latency;
  double quantile = 0;   // for a latency, such as 0.99; 1 is the maximum
  bool is_below = true;  // whether `amount` is an upper bound or a lower one
  double amount = 0;     // milliseconds, a share from 0 to 1, or successes a second
};

// Parses a comma-separated list of limits. Throws UsageError if one is invalid.
std::vector<ServiceLimit> read_service_limits(std::string_view text);

// Returns invalid if a limit is missed, and unknown if one could not be measured. Cost: O(n) for
// each limit.
Verdict check_service_limits(const std::vector<ServiceLimit>& limits,
                             std::span<const Operation> operations, const RunRecord& record);

// Parses the value of --availability: "total", or a fraction from 0 to 1. Returns nothing for any
// other text.
std::optional<double> parse_availability(const std::string& text);

// Checks that at least the fraction `asked` of the requests succeeded. A request does not count if
// a fault cut off its client, or killed or paused its node. Partitions between nodes are no excuse.
// Returns unknown if no request could reach its node.
//
// Source: Maelstrom's availability checker.
Verdict check_availability(const JudgedRun& run, double asked);

// Makes the verdict on a limit unknown, whether the limit was met or missed, if the harness lagged
// for more than a fifth of the main phase. Latency, throughput, availability and messages per
// operation describe the system only under the planned load. A slow system that keeps all clients
// busy does not count as such a lag (harness/run/interpreter.hpp), and still misses its limits.
void doubt_if_rate_was_missed(const RunRecord& record, Verdict& verdict);

}  // namespace faultrig
