// Marks an unknown verdict that a search must report instead of passing over it.
#pragma once

namespace faultrig {

// The WhyUnknown::subject of a run that shows either an anomaly or a mistake in the setup.
inline constexpr const char* possible_anomaly = "possible anomaly";
// That of an anomaly that control runs did not confirm.
inline constexpr const char* unconfirmed_anomaly = "unconfirmed";

}  // namespace faultrig
