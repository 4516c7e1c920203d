// What a confined program is told to make do with (harness/plan/wrapped_commands.hpp), and how it
// is held to it.
#pragma once

#include <string>
#include <vector>

namespace faultrig::live {

struct ConfineOptions {
  std::string folder;
  bool may_write = false;
  std::vector<std::string> hidden;
  std::string shown;  // one more folder that it may read, such as a compiler's
  std::string group;
  unsigned long processes = 512;
  unsigned long memory_mb = 512;
  unsigned long cpu_s = 900;
  unsigned long disk_mb = 64;
  unsigned user = 65534;  // as whom it runs where we are root
  bool tells = false;     // prints how it would confine, and runs nothing
  std::vector<std::string> command;
};

// Keeps the mark of confinement_refused() for this process alone. To be called before any other
// process comes of it.
void take_mark();
// Prints confinement_refused(), ACTION and the reason, and ends with 125.
[[noreturn]] void refuse_to_confine(const std::string& action);

// For the calling process and all that come of it. Each refuses where the kernel does.
//
// A control group, in which they have some memory together.
void join_group(const std::string& folder);
void set_resource_limits(const ConfineOptions& options);
// No sockets but those between processes, nothing that looks into other processes or changes the
// kernel, and no way to privileges. Refuses where the kernel does.
void filter_system_calls();

}  // namespace faultrig::live
