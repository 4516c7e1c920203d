// Runs an ordinary child process to its end, with Boost.Process. Nodes, helpers in namespaces and
// the static programs start their children by hand, because they set up more than this can.
#pragma once

#include <string>
#include <vector>

namespace faultrig::live {

// What to capture of a child's output.
enum class ChildOutput {
  nothing,  // the child shares our standard streams
  output,   // its errors are discarded
  output_and_errors
};

struct ChildResult {
  int exit_code = 0;  // as a shell reports it: 128 + signal if a signal ended it
  std::string output;
};

// Runs a command and waits for its exit. A program without a slash is looked up in PATH. Throws
// EnvironmentError if it cannot be started.
ChildResult run_child_process(const std::vector<std::string>& command, ChildOutput capture);

}  // namespace faultrig::live
