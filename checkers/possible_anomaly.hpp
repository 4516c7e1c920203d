// Marks an unknown verdict that a search must report instead of passing over it.
#pragma once

namespace faultrig {

// The WhyUnknown::subject of a run that shows either an anomaly or a mistake in the setup.
inline constexpr const char* possible_anomaly = "possible anomaly";

}  // namespace faultrig
