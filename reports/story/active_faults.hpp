// Which faults were active while a violation happened, the likeliest cause first. Only faults that
// took effect count.
//
// Idea: a long run has many faults between the first and the last cited operation, and a summary
// shows three. So those that overlap a cited operation, or lie between the last good read and the
// first bad one, come before the others.
// Cost: O((f + n) log (f + n)) for f faults and n cited operations.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "checkers/history/operation.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

struct ActiveFault {
  const FaultRecord* record = nullptr;  // borrowed from the run's record
  // Its description: "#2 n5 was down (killed) from 2.800 s to 4.900 s (n5: 1 process ended)".
  std::string description;
  // A sentence on how it relates to the node that gave the impossible response; may be empty.
  std::string remark;
};
using ActiveFaults = std::vector<ActiveFault>;

// From the last moment at which the data was known to be right to the first at which it was wrong.
struct SuspectPeriod {
  Time from{}, to{};
};

// Returns the faults that were active during the span of the `cited` operations and `period`, the
// likeliest cause first. `culprit` is the operation whose response is impossible, if one is known.
ActiveFaults active_faults(const RunRecord& record, std::span<const Operation> cited,
                           std::optional<SuspectPeriod> period = std::nullopt,
                           const Operation* culprit = nullptr);

// Returns the faults that began by `time`, in three groups, each the latest first: those that could
// change the data of `node`, its other faults, and the rest. If the node was last seen working at
// `last_good`, the next fault that could change its data comes first. `node` may be empty.
ActiveFaults faults_before(const RunRecord& record, Time time, const NodeName& node,
                           std::optional<Time> last_good = std::nullopt);

}  // namespace faultrig
