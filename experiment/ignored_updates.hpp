// Finds kinds of update that a system acknowledges, but seems to ignore. The checkers allow any one
// of these to have no visible effect: a release, a cart's deletion, an offset commit, a transfer.
// Cost: a lookup for each operation and each element of a final read.
#pragma once

#include <span>

#include "checkers/history/history.hpp"
#include "checkers/verdict.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// Makes `verdict` unknown if the system acknowledged lock releases, cart deletions, transfers or
// offset commits, but seems to have ignored them. It applies only to unscripted live runs of a
// user's manifest.
void doubt_ignored_updates(std::span<const Operation> operations, const RunRecord& record,
                           Verdict& verdict);

}  // namespace faultrig
