// Past runs as pages: a list to search and to filter, and two runs side by side. Plain HTML with
// forms: no script, nothing fetched. What runs say of themselves is only ever text.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

namespace faultrig {

// As run.json and verdict.json tell it. All may be empty, as for a run that was killed.
struct RunSummary {
  std::string folder;    // "0007-raft_kv"
  std::string state;     // "valid", "unknown", "invalid", "running", "no verdict", "unreadable"
  std::string headline;  // what it found
  std::string target, workload, backend, seed, started_at, version, repeat_with;
  std::vector<std::string> bugs;
  double seconds = 0;
  std::map<std::string, std::string> checks;              // verdict by checker
  std::map<std::string, std::string> operations;          // "12 ok, 3 failed, 1 unknown" by kind
  std::map<std::string, int> faults;                      // that took effect, by kind
  std::vector<std::pair<std::string, std::string>> plan;  // "run.clients", "10"
};

struct RunFilter {
  std::string words;  // all must occur somewhere in what a run says of itself
  std::string state;
  std::string target;
  std::size_t page = 0;  // of a hundred
};

// `runs`: the newest first. `folder`: where they lie.
std::string runs_page(const std::vector<RunSummary>& runs, const RunFilter& filter,
                      const std::string& folder);
// What differs stands first and is marked.
std::string comparison_page(const RunSummary& a, const RunSummary& b);
// A page that says one thing, with a way back to the list.
std::string message_page(const std::string& title, const std::string& words);
// One that loads itself again every second.
std::string waiting_page(const std::string& title, const std::string& words);

}  // namespace faultrig
