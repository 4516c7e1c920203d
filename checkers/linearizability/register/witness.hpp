// From the mutations that a configuration placed back to an order of all operations: where the
// looks, and the writes that nobody saw, have their place.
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

// Which mutations a configuration placed, and when: a tree that shares beginnings, so that each
// configuration holds one number. Cost: 16 bytes a placement that led anywhere.

// A mutation placed at the instant before event `at`.
struct PlacedMutation {
  std::uint32_t number;
  std::int64_t at;
};

class Trail {
 public:
  std::uint32_t size() const { return static_cast<std::uint32_t>(steps_.size()); }
  void add(std::uint32_t parent, std::uint32_t number, std::int64_t at) {
    steps_.push_back({at, parent, number});
  }
  // Forgets the last.
  void remove_last() { steps_.pop_back(); }
  // From the first to the last; `end` is 0 for "nothing placed".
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

// Numbers of `operations` in an order that the register allows and that keeps real time. What finds
// no place between the placements (in a prefix, what is still in flight at its end) is left out,
// and so is all that was invoked at `until` or later. `growing`: where something is appended.
std::vector<std::uint32_t> order_around(std::span<const PlacedMutation> placements,
                                        std::span<const RegisterOperation> operations,
                                        ModelState initial, std::int64_t until,
                                        GrowingValues* growing = nullptr);

}  // namespace faultrig
