// The guarantees of a revisioned store that the revision numbers alone decide.
//
//   stale revision, repeated revision  revisions follow real time, and each has one writer
//   wrong compaction                   a compacted or future revision can be neither read nor
//                                      compacted, and any other can
//   watch order                        events are ordered and unique, match the watched keys, keep
//                                      a revision in one response and respect progress
//                                      notifications
//
// Source: etcd's API guarantees. Cost: O(n log n).
#pragma once

#include "checkers/invariants/findings.hpp"
#include "checkers/revisions/revision_history.hpp"

namespace faultrig::revisions {

// Returns whether it found nothing.
bool check_revision_order(const RevisionHistory& history, PropertyFindings& findings);

}  // namespace faultrig::revisions
