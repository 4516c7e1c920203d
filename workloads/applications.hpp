// Workloads that test the guarantees of applications.
//
// `exactly_once` adds numbered elements, whose number is the idempotency key, and sends an element
// again if an attempt does not succeed. Each attempt is an operation of its own. `delivery` is the
// same without retries, and allows duplicates. Both read all elements now and then, and again after
// healing (effect_load.hpp).
//
// `cache` writes its keys in turn, so slowly that a value can outlive `max_stale_ms` before the
// next write repairs it, and reads them at random.
#pragma once

#include "workloads/workload.hpp"

namespace faultrig {

inline constexpr const char* exactly_once_summary =
    "requests that clients retry with the same idempotency key: add, read";
inline constexpr const char* delivery_summary =
    "requests whose effects must arrive downstream: add, read";
inline constexpr const char* cache_summary =
    "values that may be stale for a limited time: write, read";

// Parses the options of `exactly_once`, whose clients retry with an idempotency key, and returns
// its factory. Throws UsageError for an invalid option.
WorkloadMaker read_exactly_once_workload(const RunPlan& plan);
// Parses the options of `delivery`, whose accepted requests must take effect at least once, and
// returns its factory. Throws UsageError for an invalid option.
WorkloadMaker read_delivery_workload(const RunPlan& plan);
// Parses the options of `cache`, whose reads may be stale for a limited time, and returns its
// factory. Throws UsageError for an invalid option.
WorkloadMaker read_cache_workload(const RunPlan& plan);
// Returns how long the plan allows a `cache` value to be stale (`max_stale_ms`).
Duration max_staleness_of(const RunPlan& plan);
// With a longer limit than this, the final reads of `cache` wait for all of it.
inline constexpr Duration max_short_staleness = std::chrono::seconds(3);
// The longest time for which the load of `cache` continues after healing.
inline constexpr Duration cache_load_after_healing = std::chrono::seconds(15);

}  // namespace faultrig
