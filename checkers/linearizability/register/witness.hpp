// Rebuilds a full linearization from the mutations that the frontier search placed, by inserting
// the reads and the unobserved writes.
//
// Cost: O(n log n), and a step for each mutation placed while an operation was in flight.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "checkers/linearizability/register/growing_values.hpp"
#include "checkers/linearizability/register/operation.hpp"

namespace faultrig {

// A mutation placed at the instant before event `at`.
struct PlacedMutation {
  std::uint32_t number;
  std::int64_t at;
};

// Records which mutations each configuration placed, and when. It is a tree of shared prefixes, so
// a configuration stores only the index of its last step. Cost: 16 bytes for each placement kept.
class Trail {
 public:
  std::uint32_t size() const { return static_cast<std::uint32_t>(steps_.size()); }
  // Appends a step after the step `parent`: mutation `number` takes effect just before event `at`.
  void add(std::uint32_t parent, std::uint32_t number, std::int64_t at) {
    steps_.push_back({at, parent, number});
  }
  void remove_last() { steps_.pop_back(); }
  // Returns the placements on the path to step `end`, first to last. Step 0 is the empty root.
  std::vector<PlacedMutation> placements(std::uint32_t end) const {
    std::vector<PlacedMutation> result;
    for (std::uint32_t at = end; at != 0; at = steps_[at].parent) {
      result.push_back({steps_[at].number, steps_[at].at});
    }
    return {result.rbegin(), result.rend()};
  }
  std::size_t bytes() const { return steps_.capacity() * sizeof(Step); }

 private:
  struct Step {
    std::int64_t at;
    std::uint32_t parent;
    std::uint32_t number;
  };
  std::vector<Step> steps_ = {Step{0, 0, 0}};
};

// Returns a linearization that contains `placements`, as indices into `operations`. It omits
// operations that fit nowhere (in a prefix, those still in flight at its end), and those invoked at
// `until` or later. `growing` is needed for a register with appends.
std::vector<std::uint32_t> order_around(std::span<const PlacedMutation> placements,
                                        std::span<const RegisterOperation> operations,
                                        ModelState initial, std::int64_t until,
                                        GrowingValues* growing = nullptr);

}  // namespace faultrig
