// Frees the disk space of old lines in the nodes' traces during a long run.
//
// The nodes keep appending, so it punches a hole at the start of each file, and every line keeps
// its offset. After the run, the hole is removed and log-times.jsonl is adjusted. On a file system
// without holes, the space is freed only then.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <utility>

#include "checkers/history/event.hpp"

namespace faultrig {

class TraceTrimmer {
 public:
  explicit TraceTrimmer(std::filesystem::path run) : run_(std::move(run)) {}

  // Records the current size of each trace.
  void mark();
  // Frees everything that was written before the second-to-last `mark`.
  void cut();
  // Removes the holes, and thins the log times before `until` to one every ten seconds. Throws
  // EnvironmentError.
  void close(Time until) const;

 private:
  struct Trace {
    std::uint64_t marked = 0, marked_before = 0, cut = 0;  // bytes
  };
  std::filesystem::path file_of(const std::string& node) const;

  std::filesystem::path run_;
  std::map<std::string, Trace> traces_;  // by node
};

}  // namespace faultrig
