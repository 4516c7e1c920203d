// The folder in which faultrig keeps packages, VM images and secrets between runs.
#pragma once

#include <filesystem>

namespace faultrig {

// $XDG_CACHE_HOME/faultrig, or ~/.cache/faultrig. It may not exist yet.
std::filesystem::path cache_folder();

}  // namespace faultrig
