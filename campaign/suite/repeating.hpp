// The backends on which the seed of a cell decides its whole run, however busy the computer is.
#pragma once

#include <string_view>

namespace faultrig {

inline bool backend_repeats(std::string_view backend) {
  return backend == "sim" || backend == "machine";
}

}  // namespace faultrig
