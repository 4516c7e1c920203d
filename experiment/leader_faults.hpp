// Checks whether the faults that were aimed at the leader really hit it. A log line may name the
// wrong leader, such as the primary of another shard, but the history shows which node accepted the
// writes.
//
// A fault missed if its target had clients and yet one other node acknowledged all the writes,
// either in the whole history or, without failing any, from before the fault until its end. Where
// followers forward requests several nodes acknowledge writes, and nothing is concluded. A leader
// that was really hit acknowledged writes before the fault, so its silence during it is no
// evidence.
//
// Cost: nothing without such faults; otherwise one pass over the history and a window per fault.
#pragma once

#include <span>
#include <vector>

#include "checkers/history/operation.hpp"
#include "harness/client.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// Renames the faults that missed ("kill-one" for "kill-leader"). They do not count as effective if
// the plan asked for that kind by name. Adds a warning for each such kind that never hit a leader.
// Returns the records that it changed.
std::vector<FaultRecord> review_leader_faults(RunRecord& record,
                                              std::span<const Operation> operations,
                                              const ClientCodec& codec);

}  // namespace faultrig
