#include "checkers/why_unknown.hpp"

#include <string_view>

namespace faultrig {
namespace {

std::string_view stored_name(UnknownCause cause) {
  switch (cause) {
    case UnknownCause::undecided:
      return "undecided";
    case UnknownCause::checker_broke:
      return "checker-broke";
    case UnknownCause::out_of_memory:
      return "out-of-memory";
    case UnknownCause::not_deterministic:
      return "not-deterministic";
    case UnknownCause::refused:
      return "refused";
    case UnknownCause::cut_short:
      return "cut-short";
    case UnknownCause::never_ready:
      return "never-ready";
    case UnknownCause::node_down:
      return "node-down";
    case UnknownCause::recovery_unmeasured:
      return "recovery-unmeasured";
    case UnknownCause::disconnected:
      return "disconnected";
    case UnknownCause::no_recovery:
      return "no-recovery";
    case UnknownCause::fault_missed:
      return "fault-missed";
    case UnknownCause::fault_without_effect:
      return "fault-without-effect";
    case UnknownCause::no_success:
      return "no-success";
    case UnknownCause::none_after_fault:
      return "none-after-fault";
    case UnknownCause::none_under_faults:
      return "none-under-faults";
    case UnknownCause::silent_node:
      return "silent-node";
    case UnknownCause::too_few_changes:
      return "too-few-changes";
    case UnknownCause::nothing_shown:
      return "nothing-shown";
    case UnknownCause::untried_rule:
      return "untried-rule";
  }
  return {};
}

}  // namespace

Value to_value(const WhyUnknown& why) {
  return Value::map({{"cause", stored_name(why.cause)}, {"subject", why.subject}});
}

WhyUnknown why_unknown_from(const Value& value) {
  WhyUnknown why{UnknownCause::undecided, value.string_or("subject", "")};
  const std::string name = value.string_or("cause", "");
  for (int i = 0; !stored_name(UnknownCause{i}).empty(); ++i) {
    if (stored_name(UnknownCause{i}) == name) why.cause = UnknownCause{i};
  }
  return why;
}

}  // namespace faultrig
