// Starts kubectl from inside the sandbox, in the network and with the identity that the user has.
//
// A run needs the sandbox to give its clients a network namespace without root. So a launcher is
// forked before, on first use, and receives commands and descriptors over a socket. It is in a
// session of its own, since faults are healed through kubectl after Ctrl-C. It kills each process
// when that process's handle closes, also after `kill -9` of faultrig.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "live/switch/descriptor.hpp"

namespace faultrig::live {

class LaunchedProcess {
 public:
  // The first one must be created outside the sandbox, while faultrig has one thread. Standard
  // error is collected. Throws EnvironmentError.
  LaunchedProcess(const std::vector<std::string>& command, Descriptor input, Descriptor output);

  // The exit code; nothing if the process still runs after `timeout`.
  std::optional<int> wait(std::chrono::milliseconds timeout);
  std::string errors() const;

 private:
  Descriptor handle_, errors_;
  std::optional<int> exit_code_;
};

// A file in memory, to stand in for a pipe that nobody has to fill or drain.
Descriptor memory_file(const std::string& content = "");
std::string content_of_memory_file(const Descriptor& file);
Descriptor duplicate_of(const Descriptor& descriptor);

}  // namespace faultrig::live
