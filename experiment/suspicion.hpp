// Tells the unknown runs that may have shown a bug from those that only showed too little. Among
// many varied runs, the latter do not matter, but one of the former prevents a valid result.
#pragma once

#include <algorithm>
#include <span>

#include "checkers/verdict.hpp"

namespace faultrig {

// Values of WhyUnknown::subject.
inline constexpr const char* possible_anomaly = "possible anomaly";  // or a mistake in the setup
inline constexpr const char* unconfirmed_anomaly = "unconfirmed";    // by its control runs
inline constexpr const char* awaits_operator = "operator";           // as the manifest allows

// The first verdict that makes the run suspicious, or nullptr.
inline const Verdict* suspicion_in(std::span<const Verdict> verdicts) {
  const bool may_stay_down = std::ranges::any_of(
      verdicts, [](const Verdict& verdict) { return verdict.why.subject == awaits_operator; });
  const auto found = std::ranges::find_if(verdicts, [&](const Verdict& verdict) {
    const WhyUnknown& why = verdict.why;
    const bool has_not_recovered = why.cause == UnknownCause::no_recovery ||
                                   why.cause == UnknownCause::node_down ||
                                   why == WhyUnknown{UnknownCause::no_success, "final read"};
    return verdict.validity == Validity::unknown &&
           (why.subject == possible_anomaly || (has_not_recovered && !may_stay_down));
  });
  return found == verdicts.end() ? nullptr : &*found;
}

}  // namespace faultrig
