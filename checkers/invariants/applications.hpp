// Checkers for what applications guarantee: exactly-once effects and bounded staleness.
#pragma once

#include <chrono>
#include <memory>
#include <optional>

#include "checkers/checker.hpp"

namespace faultrig {

// The names of the checks and of one finding, as verdicts give them.
inline constexpr const char* exactly_once_check = "exactly-once";
inline constexpr const char* delivery_check = "delivery";
inline constexpr const char* concurrent_duplicate = "concurrent-duplicate";
// The statistic that says for how long the final reads looked for late duplicates.
inline constexpr const char* watched_for_duplicates = "watched after healing";
// The statistic that counts the rows which appeared during the run although no client sent them.
inline constexpr const char* new_foreign_rows = "new rows that no client sent";

// Job queues commonly redeliver an interrupted job after a lease of 30 or 60 s.
inline constexpr Duration max_redelivery_time = std::chrono::seconds(75);

// Why a verdict is unknown if no request is known to have taken effect.
inline constexpr const char* no_effect_seen =
    "no read returned anything that a client had sent; check `client.add`, `client.read`, "
    "`client.answer` and any workers with faultrig try";

// The options of the exactly-once checker.
struct ExactlyOnceOptions {
  bool at_least_once = false;  // allows duplicates; the check is then called `delivery`
  // The deadline, from the first final read on. Without one, an element is missing only when no
  // element has arrived for `max_redelivery_time`.
  std::optional<Duration> within = {};
  bool needs_copies = false;  // the verdict is unknown unless a repeated request was answered
  bool whole_reads = false;   // reads are known to return the whole list
  bool merged_reads = false;  // reads return each element once, so duplicates cannot be checked
};

// Returns a checker for requests with an idempotency key: each accepted request takes effect
// exactly once, however often the client sends it.
//
// Operations: add of an element, where equal elements are attempts of one request; read -> a list
// with an element for each effect.
//   duplicated             a read shows an element twice
//   concurrent-duplicate   the same, and its attempts were sent at the same time
//   lost                   the last final read lacks an acknowledged element
//   stalled                the same, and nothing that was sent after some point has arrived
//   late                   the same at a stated deadline, while elements were still arriving
//   applied-but-rejected   a read shows an element although every attempt failed definitely
// Elements that a read shows before any client sent them are ignored, since an application may have
// data of its own. Nothing counts as missing if the reads look like one page of a longer list.
// Cost: linear in the sizes of the reads, times a logarithm.
std::unique_ptr<Checker> make_exactly_once_checker(ExactlyOnceOptions rules);

inline constexpr const char* freshness_check = "freshness";

// Whether a read may find no value although one was written, as after an eviction.
enum class CacheMisses { stale, allowed };

// Returns a checker of bounded staleness, as for a cache: a read may return an overwritten value,
// but only for `max_staleness` after the newer write was acknowledged.
//
// Operations, on each key: write of a unique value; read -> a value, or nil.
//   stale        the value's write had completed before another began, and that one had been
//                acknowledged for longer than the limit when the read began
//   unexpected   only a write that failed has the value
// A write whose outcome is unknown may take effect at any time until its value is first read. A
// value that no write has begun to write counts as the key's initial value. Cost: O(n log n).
std::unique_ptr<Checker> make_freshness_checker(Duration max_staleness,
                                                CacheMisses misses = CacheMisses::stale);

}  // namespace faultrig
