// A request from the schedule to the injector: which fault to inject, on which nodes and how
// strongly. It is the value of a nemesis operation, so a schedule is plain data that can be shrunk
// or replayed.
//
//   f = "start-FAMILY"  {"slot":"partition","fault":"partition-leader","targets":["n2"],...}
//   f = "step-FAMILY"   {"slot":"kill"}        the next node of a rolling restart
//   f = "stop-FAMILY"   {"slot":"partition"}   ends what was started in that slot
//   f = "begin-faults"  nil                    fixes the instant the schedule counts from
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/value.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/random.hpp"

namespace faultrig {

inline constexpr std::string_view begin_faults = "begin-faults";

// The specification of one fault to inject.
struct FaultOrder {
  std::string slot;  // pairs a stop with its start; a slot holds one fault at a time
  std::string kind;  // "packet-delay"
  // Node names or roles: leader, random, minority, majority, all. If empty, the kind's default.
  std::vector<std::string> targets;
  std::map<std::string, std::int64_t> parameters;  // {"delay_ms", 100}
  std::vector<std::string> links = {};  // for `partition-cut` and the `link` family: "n1 -> n2"
  std::string note = {};                // for `partition-cut`: a readable description
  // If true, random targets are chosen so that a majority of the nodes stays up and connected.
  bool keeps_majority = false;
  std::string action = {};  // for `operator`: its name in the manifest; empty: a random one
  std::string cause = {};   // describes the trigger that fired, if any
  std::vector<std::string> sites = {};  // for `crash-point`: the only sites at which to kill
  // for the `link` family: the choices if `links` is empty
  std::vector<std::string> candidates = {};

  friend bool operator==(const FaultOrder&, const FaultOrder&) = default;
};

Value to_value(const FaultOrder& order);
// Reads an order from the value of a nemesis operation. Leaves missing parts empty, and never
// throws.
FaultOrder fault_order_from(const Value& value);

// The values of a fault's parameters, by name. The functions below are in parameters.cpp.
using Amounts = std::map<std::string, std::int64_t>;

// Returns the parameters that a kind of fault accepts, if any.
const std::vector<FaultParameter>& fault_parameters(std::string_view kind);
// Returns a value within its bounds for every parameter of the kind, with defaults for missing
// ones.
Amounts amounts_of(std::string_view kind, const Amounts& given);
// Draws a value log-uniformly from the parameter's random range, which it must have.
std::int64_t draw_amount(const FaultParameter& parameter, Random& random);
// Draws a value for each `always_drawn` parameter that the order does not set.
void draw_missing(FaultOrder& order, Random& random);

}  // namespace faultrig
