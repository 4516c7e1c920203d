// The steps of shrinking: delta debugging over a list, and simpler replacements for a fault.
#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>
#include <optional>
#include <vector>

#include "harness/faults/fault_injector.hpp"
#include "harness/plan/options.hpp"
#include "runner/interruption.hpp"

namespace faultrig {

// Delta debugging over a list: the fewest items that still fail (Zeller and Hildebrandt 2002,
// "Simplifying and isolating failure-inducing input", ddmin by complements).
//
// The result is 1-minimal as far as `fails` can tell: leaving any one item out no longer fails. A
// `fails` that is a matter of luck (a simulated run reacts to everything) may leave more.
// Cost: O(n log n) calls when few items matter, O(n^2) at worst. Each call copies what is left of
// the list, so a long list takes its time even when `fails` says no at once: a caller that has to
// end soon passes a cancellation.

// Requires that `items` fail. Keeps their order. After a cancellation, the
// fewest items known to fail are the result.
template <typename T>
std::vector<T> minimized(std::vector<T> items,
                         const std::function<bool(const std::vector<T>&)>& fails,
                         const Cancellation& cancellation = {}) {
  for (std::size_t chunk = (items.size() + 1) / 2; chunk > 0;) {
    bool left_something_out = false;
    for (std::size_t from = 0; from < items.size();) {
      if (cancellation.is_requested()) return items;
      const std::size_t to = std::min(from + chunk, items.size());
      std::vector<T> rest(items.begin(), items.begin() + static_cast<std::ptrdiff_t>(from));
      rest.insert(rest.end(), items.begin() + static_cast<std::ptrdiff_t>(to), items.end());
      if (fails(rest)) {
        items = std::move(rest);
        left_something_out = true;
      } else {
        from = to;
      }
    }
    // What did not fail alone may fail now that others are gone.
    if (chunk == 1 && !left_something_out) break;
    chunk = chunk == 1 ? 1 : chunk / 2;
  }
  return items;
}

// The plainest fault that may do the work of another one, for shrinking.
//
// Nodes that are killed or stand still are out of reach of the others. If a failure needs only
// that, a cut shows it better: every program runs on untouched, and the network alone is to blame.

// The step of a script that cuts off the nodes which `fault` has stopped, at the same time and for
// as long as its `step`. Nothing where it stops no programs, all of them, or one after the other.
std::optional<Options> cut_in_place_of(const FaultRecord& fault, const Options& step,
                                       std::size_t nodes);

}  // namespace faultrig
