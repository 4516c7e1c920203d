// Finds, among the operations that had ended by some instant, the one that began last. For writes,
// that is one which a later read must not be older than. Cost: O(n log n), then O(log n) a query.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "checkers/history/history.hpp"

namespace faultrig {

class LatestBegun {
 public:
  void add(const Operation* operation) { all_.push_back(operation); }
  void sort() {
    std::sort(all_.begin(), all_.end(), [](const Operation* a, const Operation* b) {
      return a->completed_at < b->completed_at;
    });
    const Operation* latest = nullptr;
    for (const Operation* operation : all_) {
      if (latest == nullptr || operation->invoked_at > latest->invoked_at) latest = operation;
      latest_.push_back(latest);
    }
  }
  // nullptr when none had ended by then.
  const Operation* ended_before(std::int64_t instant) const {
    const auto end = std::lower_bound(
        all_.begin(), all_.end(), instant,
        [](const Operation* operation, std::int64_t at) { return operation->completed_at < at; });
    return end == all_.begin() ? nullptr
                               : latest_[static_cast<std::size_t>(end - all_.begin()) - 1];
  }

 private:
  std::vector<const Operation*> all_;     // ascending by completed_at, once sorted
  std::vector<const Operation*> latest_;  // of all_ up to the same place
};

}  // namespace faultrig
