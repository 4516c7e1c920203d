// Checks a key-value store with one global revision, such as etcd: transactions with conditions,
// ranges, reads of old revisions, leases, compaction and watches. docs/models.md has the
// operations.
//
// Requests must be strictly serializable in the order of their revisions. Watches must be ordered,
// complete, free of duplicates and resumable. Cost: see revision_replay.hpp.
#pragma once

#include <memory>

#include "checkers/checker.hpp"

namespace faultrig {

std::unique_ptr<Checker> make_revisioned_kv_checker();

}  // namespace faultrig
