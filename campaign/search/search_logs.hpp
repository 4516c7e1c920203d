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
  // Counts the tracebacks that the run's nodes logged, and may keep the run as an example of new
  // ones.
  void add(const Trial& trial);
  // Returns the distinct tracebacks, the most suspicious first, with their example folders relative
  // to `search_folder`.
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
  // Counts the error lines that the run's nodes logged. If the run had no faults, its lines are
  // instead treated as routine and dropped from the tally for good.
  void add(const Trial& trial);
  // Returns the distinct error lines, likely bugs and rare lines first, with their example folders
  // relative to `search_folder`.
  std::vector<SearchNote> ranked(const std::filesystem::path& search_folder) const;
  // Stores the folders of the example runs.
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
