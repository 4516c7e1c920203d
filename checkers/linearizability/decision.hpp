// Decides whether the history of one object is linearizable, with the cheapest algorithm that
// applies. Each is exact. They are tried in this order:
//
// - A register with distinct written values: zones (register/zones.hpp), in O(n log n).
// - Any other register: the frontier search (register/register_search.hpp).
// - A register with appends: a scan for a stale read, and then a search (growing_register.hpp).
// - A collection of distinct elements: a polynomial algorithm (fast/procedures.hpp).
// - A set, a bank or several registers: each part by itself (object_parts.hpp).
// - A queue or stack: a violation among one or two values (few_elements.hpp).
// - A queue or stack with repeated values: queue_by_dequeues.hpp and stack_search.hpp.
// - Anything else: the general search (search.hpp), which alternates with a specialized one if the
//   object has parts (search_in_turns.hpp).
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/linearizability/register/operation.hpp"
#include "checkers/linearizability/search_result.hpp"

namespace faultrig {

// The result for one object, which may be undecided, and the algorithm that produced it.
struct Decision {
  SearchResult result;
  std::string procedure;  // the algorithm's name, for reports
  // The indices of a few intervals that contradict each other; empty if the algorithm names none.
  std::vector<std::uint32_t> contradiction;

  // Returns the steps, weighted by time: those of the general search take several times as long.
  std::uint64_t cost() const {
    return procedure == general_search || procedure == repair ? 8 * result.steps : result.steps;
  }
  static constexpr std::string_view general_search = "search";
  static constexpr std::string_view repair = "repair of an order";  // alternates with the search
};

// Converts an interval of a model that remembers only the last write. Returns nullopt if it is not
// a read, write, cas or cas mismatch.
std::optional<RegisterOperation> as_register_operation(const AnyModel& model,
                                                       const Interval& interval);
// Converts all intervals to register operations. Returns nullopt if the model's state depends on
// more than the last write, or if an interval cannot be converted.
std::optional<std::vector<RegisterOperation>> as_register(const AnyModel& model,
                                                          std::span<const Interval> intervals);

// Decides a register by zones, or else by the frontier search. Returns nullopt if more operations
// overlap than that search supports.
std::optional<Decision> decide_register(std::span<const RegisterOperation> operations,
                                        ModelState initial, const SearchLimits& limits,
                                        Wanted wanted = Wanted::order);

// Decides whether the intervals are linearizable, unless the limits run out first.
Decision decide(AnyModel& model, std::span<const Interval> intervals, const SearchLimits& limits);

// Searches for a linearization. Unlike `decide`, it always returns an order: a complete one, or the
// longest prefix that it found.
SearchResult search_order(AnyModel& model, std::span<const Interval> intervals,
                          const SearchLimits& limits);

}  // namespace faultrig
