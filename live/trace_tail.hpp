// Follows a node's trace file as it grows, and reads each complete line once.
//
// The program can be killed at any moment, so the last line may be incomplete, and a restarted
// program may continue in the middle of it. Lines that are not a JSON object with an `event` are
// skipped.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "harness/cluster.hpp"

namespace faultrig::live {

class TraceTail {
 public:
  TraceTail(NodeName node, std::filesystem::path file);
  // Appends the events of the lines that were completed since the last call; a large backlog takes
  // several calls. A file that has shrunk is read from the start again.
  void read(std::vector<TraceEvent>& events);

 private:
  // Parses the lines that `text` completes, and keeps the rest for the next call.
  void take(std::string_view text, std::vector<TraceEvent>& events);

  NodeName node_;
  std::filesystem::path file_;
  off_t offset_ = 0;
  std::string unfinished_;
};

}  // namespace faultrig::live
