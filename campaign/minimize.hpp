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

// Returns a minimal sublist of `items`, in their order, for which `fails` is still true. Requires
// that `items` fail. After a cancellation it returns the smallest failing list so far.
//
// The result is 1-minimal: without any one item it no longer fails. It may be larger if `fails` is
// noisy, as it is for simulated runs, which react to every change.
//
// Source: Zeller and Hildebrandt 2002, "Simplifying and isolating failure-inducing input", ddmin by
// complements. Cost: O(n log n) calls if few items matter, O(n^2) at worst. Each call copies the
// remaining list, so a long list is slow even if `fails` returns at once; a caller with a deadline
// should pass a cancellation.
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
    // An item that was needed before may be removable now that others are gone.
    if (chunk == 1 && !left_something_out) break;
    chunk = chunk == 1 ? 1 : chunk / 2;
  }
  return items;
}

// Returns a script step that partitions away the nodes which `fault` killed or paused, with the
// timing of its `step`. If a failure only needs those nodes to be unreachable, a partition is the
// simpler explanation. Returns nothing if the fault stops no node, all nodes, or one after another.
std::optional<Options> cut_in_place_of(const FaultRecord& fault, const Options& step,
                                       std::size_t nodes);

}  // namespace faultrig
