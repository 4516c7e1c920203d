#include "targets/host/program.hpp"
#include "targets/file_cache/cache_node.hpp"

namespace faultrig::file_cache {

host::Program program() {
  return host::program_of("One node of a file server with lease-based caches.", config_options(),
                          all_bugs());
}

}  // namespace faultrig::file_cache
