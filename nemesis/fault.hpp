// One order of the schedule to the injector: which fault, on whom, how strong. It travels as the
// value of a nemesis operation, so that a schedule is plain data and can be shrunk or replayed.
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

struct FaultOrder {
  std::string slot;  // which start a stop belongs to; one fault a slot at a time
  std::string kind;  // "packet-delay"
  // Nodes, or roles: leader, random, minority, majority, all. Empty: as the kind chooses.
  std::vector<std::string> targets;
  std::map<std::string, std::int64_t> parameters;  // {"delay_ms", 100}
  std::vector<std::string> links = {};             // of partition-cut and `link`: "n1 -> n2"
  std::string note = {};                           // of partition-cut: its detail, for people
  // Whom it strikes is left to chance as long as a majority of the nodes stays up and in touch.
  bool keeps_majority = false;
  std::string action = {};  // of `operator`: its name in the manifest; empty: a random one
  std::string cause = {};   // the trigger that has fired, for people
  std::vector<std::string> sites = {};       // of crash-point: the only ones at which it kills
  std::vector<std::string> candidates = {};  // of the family `link`, if it has no `links`

  friend bool operator==(const FaultOrder&, const FaultOrder&) = default;
};

Value to_value(const FaultOrder& order);
// Missing parts are left empty; never throws.
FaultOrder fault_order_from(const Value& value);

// How strong a fault is: from what a plan says, or chance, to the numbers that the kind takes.
// Implemented in parameters.cpp.

using Amounts = std::map<std::string, std::int64_t>;

// What a kind can be told; empty for one that takes nothing.
const std::vector<FaultParameter>& fault_parameters(std::string_view kind);
// Every parameter of the kind within its bounds, those not given by their fallback.
Amounts amounts_of(std::string_view kind, const Amounts& given);
// From the usual range: every power of two as likely as the next. Requires that there is one.
std::int64_t draw_amount(const FaultParameter& parameter, Random& random);
// Draws those that are always drawn and that the order does not say.
void draw_missing(FaultOrder& order, Random& random);

}  // namespace faultrig
