// Latency, throughput, availability and messages per operation describe the system only if the
// harness sent the load that the plan asks for. A slow system that keeps all clients busy is not
// the harness's delay (harness/run/interpreter.hpp), and still misses its limits.
#pragma once

#include "checkers/verdict.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// Makes the verdict on a limit unknown, whether the limit was met or missed, if the harness lost
// more than a fifth of the main phase.
void doubt_if_rate_was_missed(const RunRecord& record, Verdict& verdict);

}  // namespace faultrig
