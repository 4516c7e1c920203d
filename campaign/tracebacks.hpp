// The distinct tracebacks that nodes have logged in the runs of a search while they kept running.
//
// Correct servers log the same few network errors in every run. A bug is more likely behind a
// traceback that names a programming error or is rare, so those are listed first.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "reports/search_report.hpp"
#include "runner/runner.hpp"

namespace faultrig {

class TracebackTally {
 public:
  void add(const Trial& trial);
  // Folders are given relative to `search_folder`.
  std::vector<HuntTraceback> ranked(const std::filesystem::path& search_folder) const;
  void keep_examples(Runner& runner) const;

 private:
  struct Entry {
    HuntTraceback traceback;
    std::optional<Trial> example;  // the first run; only a limited number of entries have one
  };

  std::map<std::string, Entry> entries_;  // by Crash::identity
};

}  // namespace faultrig
