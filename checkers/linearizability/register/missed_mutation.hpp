// Finds a stale read of a register that is appended to, without a search.
//
// What a read saw is the value of some write (or the initial value), followed by all that was
// appended between that write and the read. So take a mutation that completed before the read
// began, and that began after every such write had completed. It stands between the two in every
// order, so it must be an append, and the read must show what it appended. If not, no order exists.
//
// Only the mutation that began last is tried for each read, so finding nothing proves nothing.
// Cost: O(n log n), and for each read a look at a bounded number of recent writes.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "checkers/linearizability/search_result.hpp"

namespace faultrig {

// A stale read: it does not show a write or append that completed before it began.
struct MissedMutation {
  std::uint32_t read;  // the first to complete among those found
  // The read and the mutations that may precede it, ascending. They alone are not linearizable.
  std::vector<std::uint32_t> contradiction;
};

// Returns a stale read if it finds one. All values must be strings, lists or nil, and only strings
// may be appended to strings.
std::optional<MissedMutation> find_missed_mutation(const AnyModel& model,
                                                   std::span<const Interval> intervals);

}  // namespace faultrig
