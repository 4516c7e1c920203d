// Reads what a run's record says about an SQL invariant that did not hold at the end.
#pragma once

#include <cstddef>
#include <string_view>

#include "harness/run/run_record.hpp"

namespace faultrig {

// An eventual invariant may wait for a lease of a minute to expire, and for a backlog to drain.
// This is also the default `within_ms` of an application.
inline constexpr Duration default_idle_time = std::chrono::seconds(75);
// After faults, a queue may look for expired leases only once a minute, and then retry later.
inline constexpr Duration max_interrupted_job_wait = std::chrono::minutes(3);

// Whether `workload.within_ms` is a time without a change instead of a deadline.
bool is_within_idle_time(const RunPlan& plan);
// Whether the plan has a `workload.within_ms` other than the default that an application gets.
bool states_within(const RunPlan& plan);

// Returns how many rows the query still returned at the end, or 0 for another kind of invariant.
std::size_t remaining_rows(const BrokenInvariant& broken);

// In RulesRecord::not_judged, this stands between an invariant's name and why it has no result.
inline constexpr std::string_view final_query_failure = "` could not be checked after healing: ";
inline constexpr std::string_view query_failure_on_data =
    "` could not always be checked, because the rows made its query fail: ";
// Returns whether this entry is about a query that failed, or whose rows were still draining.
bool is_failed_query(std::string_view reason);

}  // namespace faultrig
