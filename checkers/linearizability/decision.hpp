// Which procedure decides whether the operations of one object can be put in order: the cheapest
// that is sure for this history. Every one of them is exact; they differ in what they need.
//
// - zones (register/zones.hpp): a register whose written values are distinct. O(n log n).
// - frontier search (register/register_search.hpp): any register.
// - a read that misses a completed change (register/missed_mutation.hpp), and else the frontier
//   search over the values that matter: a register that is appended to.
// - a fast path of the model (decision.cpp): collections of distinct elements.
// - the parts of an object, each alone (object_parts.hpp): sets, banks, several registers.
// - few of the values (decision.cpp): queues and stacks that are wrong.
// - dequeues alone (queue_by_dequeues.hpp), contents that share their lower parts
//   (stack_search.hpp): queues and stacks with repeated values.
// - search (search.hpp): everything else; for objects with parts in turns with another
//   (search_in_turns.hpp).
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

struct Decision {
  SearchResult result;
  std::string procedure;
  // Where the procedure knows it: numbers of a few operations that contradict each other.
  std::vector<std::uint32_t> contradiction;

  // Steps of the general search take several times as long as those of the others.
  std::uint64_t cost() const {
    return procedure == general_search || procedure == repair ? 8 * result.steps : result.steps;
  }
  static constexpr std::string_view general_search = "search";
  static constexpr std::string_view repair = "repair of an order";  // in turns with that
};

// For a model that remembers only the last write. Nothing for what no register does.
std::optional<RegisterOperation> as_register_operation(const AnyModel& model,
                                                       const Interval& interval);
// The intervals as operations of a register; nothing when the model's state is more than what the
// last mutation wrote.
std::optional<std::vector<RegisterOperation>> as_register(const AnyModel& model,
                                                          std::span<const Interval> intervals);

// By what suits registers. Nothing when more operations overlap than it has room for.
std::optional<Decision> decide_register(std::span<const RegisterOperation> operations,
                                        ModelState initial, const SearchLimits& limits,
                                        Wanted wanted = Wanted::order);

Decision decide(AnyModel& model, std::span<const Interval> intervals, const SearchLimits& limits);

// By a procedure that searches, whatever decided: so there is an order, or the longest found.
SearchResult search_order(AnyModel& model, std::span<const Interval> intervals,
                          const SearchLimits& limits);

// A register that is appended to, decided like other registers: the frontier search
// (register/register_search.hpp) over the values that matter (register/growing_values.hpp).

// By that search alone. Nothing where nothing is appended, or to other values than text, lists and
// nil; nor where the search comes to no end within the limits, since another may.
std::optional<Decision> search_growing_register(const AnyModel& model,
                                                std::span<const Interval> intervals,
                                                const SearchLimits& limits);

// In turns with a short general search, which leads through most histories that have an order.
std::optional<Decision> decide_growing_register(AnyModel& model,
                                                std::span<const Interval> intervals,
                                                const SearchLimits& limits);

}  // namespace faultrig
