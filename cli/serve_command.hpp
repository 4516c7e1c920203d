// `faultrig serve`: past runs in a browser on this machine.
#pragma once

#include <cstdint>
#include <string>

#include "runner/output.hpp"

namespace faultrig {

struct ServeFlags {
  std::string runs_folder = "runs";
  std::uint16_t port = 8321;  // 0: any that is free
};

// Until it is interrupted.
ExitCode serve_command(const ServeFlags& flags);

}  // namespace faultrig
