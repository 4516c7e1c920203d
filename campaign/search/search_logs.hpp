// What nodes have logged in the runs of a search while they kept running: tracebacks and errors.
//
// Correct servers log the same few network errors in every run. A bug is more likely behind a
// message that names a programming error or is rare, so those are listed first.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "reports/search_report.hpp"
#include "runner/runner.hpp"

namespace faultrig {

// Counts the distinct tracebacks in the logs of a search's runs.
class TracebackTally {
 public:
  void add(const Trial& trial);
  // Returns them, the most suspicious first, with folders relative to `search_folder`.
  std::vector<SearchTraceback> ranked(const std::filesystem::path& search_folder) const;
  // Stores the folders of the example runs.
  void keep_examples(Runner& runner) const;

 private:
  struct Entry {
    SearchTraceback traceback;
    std::optional<Trial> example;  // the first run; only a limited number of entries have one
  };

  std::map<std::string, Entry> entries_;  // by Crash::identity
};

// Does the same for the error lines that no fault-free run has logged.
class ErrorLineTally {
 public:
  void add(const Trial& trial);
  std::vector<SearchNote> ranked(const std::filesystem::path& search_folder) const;
  void keep_examples(Runner& runner) const;

 private:
  struct Entry {
    SearchNote note;
    std::optional<Trial> example;  // as in TracebackTally
  };

  std::map<std::string, Entry> entries_;  // by line_signature
  std::set<std::string> routine_;         // the signatures of runs without faults
};

}  // namespace faultrig
