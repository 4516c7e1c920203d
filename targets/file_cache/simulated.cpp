// file_cache for a simulation (harness/node/simulated_target.hpp).
#include "harness/node/simulated_target.hpp"
#include "targets/file_cache/cache_node.hpp"

namespace faultrig::file_cache {

SimulatedTarget simulated_target() {
  return simulated_target_of<CacheNode>("file_cache", config_options(), bugs_named);
}

}  // namespace faultrig::file_cache
