// Why a verdict is unknown, as a value. Code that counts or sorts unknown runs uses this, and never
// the sentences of a verdict, whose figures differ from run to run.
//
// verdict.json stores it as {"cause":"silent-node","subject":"n3"}.
#pragma once

#include <compare>
#include <string>

#include "checkers/history/value.hpp"

namespace faultrig {

enum class UnknownCause {
  undecided,      // a checker ran out of budget or cannot check this history; subject: its name
  checker_broke,  // a checker threw an exception; subject: its name
  out_of_memory,
  not_deterministic,  // the run is not reproducible, so the system may not be at fault
  refused,            // an error in the host's environment
  cut_short,          // the run ended early
  never_ready,
  node_down,  // a node was down at the end; subject: the node
  recovery_unmeasured,
  disconnected,          // nodes could not reach each other after healing
  no_recovery,           // no operation succeeded after healing
  fault_missed,          // no fault was injected; subject: the family, empty for a swarm
  fault_without_effect,  // subject: as for fault_missed
  no_success,            // subject: the kind of operation, empty for all
  none_after_fault,      // subject: the kinds of operation that stopped succeeding
  none_under_faults,     // no operation succeeded while a fault was active
  silent_node,           // a node did not respond or report its position; subject: the node
  too_few_changes,       // too few updates succeeded
  nothing_shown,         // no response could have revealed a violation
  untried_rule,          // a rule or invariant had nothing to check
};

struct WhyUnknown {
  UnknownCause cause = UnknownCause::undecided;
  std::string subject = {};

  friend auto operator<=>(const WhyUnknown&, const WhyUnknown&) = default;
};

Value to_value(const WhyUnknown& why);
// Parses the stored form. A missing or unrecognized cause becomes `undecided`.
WhyUnknown why_unknown_from(const Value& value);

}  // namespace faultrig
