// Checkers for what applications guarantee: exactly-once effects and bounded staleness.
#pragma once

#include <memory>

#include "checkers/checker.hpp"

namespace faultrig {

// What an application promises for requests with an idempotency key: each that it accepts takes
// effect, and does so once, however often the client sends it.
//
// Operations: add of an element, where equal elements are attempts of one request; read -> a list
// with an element for each effect.
//   duplicated             a read shows an element twice
//   lost                   the last final read lacks an acknowledged element
//   applied-but-rejected   a read shows an element although every attempt failed definitely
// Elements that no client sent are ignored, since an application may have data of its own.
// Cost: linear in the sizes of the reads, times a logarithm.

inline constexpr const char* exactly_once_check = "exactly-once";
inline constexpr const char* delivery_check = "delivery";

struct EffectRules {
  bool at_least_once = false;  // the check is then called `delivery`
  Duration within{};           // from the first final read on; before that, nothing counts as lost
};

std::unique_ptr<Checker> make_exactly_once_checker(EffectRules rules);

// Bounded staleness, as of a cache: a read may return a value that was replaced, but only for a
// stated time after the newer write was acknowledged.
//
// Operations, on each key: write of a value that no other write has; read -> a value, or nil.
//   stale        the value's write had completed before another began, and that one had been
//                acknowledged for longer than the limit when the read began
//   unexpected   only a write that failed, or a later one, has the value
// A write whose outcome is unknown may take effect at any time, so its value is never stale. Any
// other value is what the key had at first. Cost: O(n log n).

inline constexpr const char* freshness_check = "freshness";

std::unique_ptr<Checker> make_freshness_checker(Duration max_staleness);

}  // namespace faultrig
