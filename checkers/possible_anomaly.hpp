// Marks an unknown verdict that a search must report instead of passing over it.
#pragma once

#include <string_view>

namespace faultrig {

// The WhyUnknown::subject of a run that shows either an anomaly or a mistake in the setup.
inline constexpr const char* possible_anomaly = "possible anomaly";
// That of a violation for which the run has found a likely mistake in the setup.
inline constexpr const char* suspect_setup = "suspect setup";
// That of an anomaly that control runs did not confirm.
inline constexpr const char* unconfirmed_anomaly = "unconfirmed";

// Whether an unknown verdict with this subject may hide an anomaly that no control run has
// examined.
inline bool is_possible_anomaly(std::string_view subject) {
  return subject == possible_anomaly || subject == suspect_setup;
}

}  // namespace faultrig
