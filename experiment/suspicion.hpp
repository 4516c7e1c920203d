// Distinguishes unknown runs that may have shown a bug from those that only tested too little. In a
// campaign of varied runs the latter do not matter, but one of the former prevents a valid result.
#pragma once

#include <algorithm>
#include <span>

#include "checkers/possible_anomaly.hpp"
#include "checkers/verdict.hpp"

namespace faultrig {

// Values of WhyUnknown::subject.
inline constexpr const char* awaits_clock = "clock";  // it may refuse to serve while that is behind
inline constexpr const char* awaits_operator = "operator";  // the manifest lets it stay down

// Returns the first unknown verdict that may point to a bug, or null if there is none.
inline const Verdict* suspicion_in(std::span<const Verdict> verdicts) {
  const bool may_stay_down = std::ranges::any_of(verdicts, [](const Verdict& verdict) {
    return verdict.why.subject == awaits_operator ||
           verdict.why == WhyUnknown{UnknownCause::no_recovery, awaits_clock};
  });
  const auto found = std::ranges::find_if(verdicts, [&](const Verdict& verdict) {
    const WhyUnknown& why = verdict.why;
    const bool has_not_recovered = why.cause == UnknownCause::no_recovery ||
                                   why.cause == UnknownCause::node_down ||
                                   why == WhyUnknown{UnknownCause::no_success, "final read"};
    return verdict.validity == Validity::unknown &&
           (is_possible_anomaly(why.subject) || (has_not_recovered && !may_stay_down));
  });
  return found == verdicts.end() ? nullptr : &*found;
}

}  // namespace faultrig
