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
  undecided,      // a checker met its budget or a history that it cannot check; subject: its name
  checker_broke,  // subject: its name
  out_of_memory,
  not_deterministic,  // so an anomaly may not be the system's
  refused,            // by the machine
  cut_short,
  never_ready,
  node_down,  // at the end; subject: the node
  recovery_unmeasured,
  disconnected,          // after healing
  no_recovery,           // no operation succeeded after healing
  fault_missed,          // none struck; subject: the family, empty for a swarm
  fault_without_effect,  // subject: the same
  no_success,            // subject: the kind of operation, empty for all
  none_after_fault,      // subject: the kinds of operation that stopped succeeding
  none_under_faults,
  silent_node,  // subject: the node
  too_few_changes,
  nothing_shown,  // no answer could have broken the promise
  untried_rule,
};

struct WhyUnknown {
  UnknownCause cause = UnknownCause::undecided;
  std::string subject = {};

  friend auto operator<=>(const WhyUnknown&, const WhyUnknown&) = default;
};

Value to_value(const WhyUnknown& why);
// A cause that this release does not know, or none, is `undecided`.
WhyUnknown why_unknown_from(const Value& value);

}  // namespace faultrig
