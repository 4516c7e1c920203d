#include "harness/cache_folder.hpp"

#include <cstdlib>

namespace faultrig {

std::filesystem::path cache_folder() {
  const char* cache = std::getenv("XDG_CACHE_HOME");
  if (cache != nullptr && *cache == '/') return std::filesystem::path(cache) / "faultrig";
  const char* home = std::getenv("HOME");
  return std::filesystem::path(home == nullptr ? "/tmp" : home) / ".cache/faultrig";
}

}  // namespace faultrig
