// Replays a history revision by revision, and compares every response and watch event with the
// model (revision_store.hpp).
//
// Responses carry revisions, so they fix the order of all acknowledged writes. Only a revision that
// no response claims needs a search: one of the requests with an unknown outcome must have created
// it. Requests that no client could tell apart form a group, whose earliest member is used first.
// If that search is slow, a relaxed one may use a request more than once. Its states converge, so
// it refutes quickly, and whatever it refutes has no exact solution either.
//
// Cost: O(n log n) if reads or watches show what the unclaimed revisions changed; exponential in
// their number at worst.
#pragma once

#include "checkers/budget.hpp"
#include "checkers/invariants/findings.hpp"
#include "checkers/revisions/revision_history.hpp"

namespace faultrig::revisions {

// Replays the history against the model, and adds any mismatch to `findings`. The history must have
// passed the direct checks in revisioned_kv.cpp.
void check_by_replay(const RevisionHistory& history, const CheckBudget& budget,
                     PropertyFindings& findings);

}  // namespace faultrig::revisions
