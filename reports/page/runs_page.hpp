// HTML pages for browsing past runs: a list with search and filters, and a comparison of two runs.
// They use plain forms, have no script and fetch nothing. All text from runs is escaped.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

namespace faultrig {

// A run as run.json and verdict.json describe it. Any field may be empty, for example if the run
// was killed.
struct RunSummary {
  std::string folder;    // "0007-raft_kv"
  std::string state;     // "valid", "unknown", "invalid", "running", "no verdict", "unreadable"
  std::string headline;  // what it found
  std::string target, workload, backend, seed, started_at, version, repeat_with;
  std::vector<std::string> bugs;
  double seconds = 0;
  std::map<std::string, std::string> checks;              // verdict by checker
  std::map<std::string, std::string> operations;          // "12 ok, 3 failed, 1 unknown" by kind
  std::map<std::string, int> faults;                      // the number of effective faults, by kind
  std::vector<std::pair<std::string, std::string>> plan;  // "run.clients", "10"
};

struct RunFilter {
  std::string search_terms;  // search terms, all of which must occur in a run's summary
  std::string state;
  std::string target;
  std::size_t page = 0;  // the page number, from 0; each has 100 runs
};

// Returns the list of the runs that match the filter. `runs` are those in `folder`, the newest
// first.
std::string runs_page(const std::vector<RunSummary>& runs, const RunFilter& filter,
                      const std::string& folder);
// Returns a page that compares two runs, with their differences first and highlighted.
std::string comparison_page(const RunSummary& a, const RunSummary& b);
// Returns a page with one message and a link back to the list.
std::string message_page(const std::string& title, const std::string& words);
// Returns a page with one message that reloads itself every second.
std::string waiting_page(const std::string& title, const std::string& words);

}  // namespace faultrig
