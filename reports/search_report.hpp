// The result of `--search` on a live backend, as text, as a page and as JSON.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "checkers/verdict.hpp"
#include "harness/faults/fault_injector.hpp"

namespace faultrig {

// One distinct failure, and the smallest run that shows it.
struct SearchFinding {
  std::string check;       // "linearizable"
  std::string name;        // "linearizable: stale read"
  std::uint64_t runs = 0;  // the number of runs that showed it
  std::vector<std::string> reasons = {};
  std::string folder = {};    // of that run, relative to LiveSearchReport::folder
  std::string settings = {};  // "register, 3 nodes, 10 s, snapshot_entries = 16"
  std::string command = {};   // the command that runs its plan again
  std::vector<FaultRecord> faults = {};
  std::size_t first_size = 0;  // the number of faults in the run that found it
  // How often the plan was run again, and how many of these runs showed the finding.
  std::uint64_t attempts = 0, reproduced = 0;
  std::string cause = {};  // the name of the finding that it is listed under; may be empty
  std::optional<Time> failed_at = {};
  Time length{};                   // until the end of the main phase
  std::string explanation = {};    // from the run's report, with the log lines that it quotes
  std::uint64_t stopped_runs = 0;  // runs with its symptom that were stopped before the full wait
};

// A failure that faultrig's fast clocks or trapped system calls may have caused.
struct SearchUnconfirmed {
  std::string name;
  std::uint64_t runs = 0;
  std::string reason;  // what its control runs showed
  std::string folder;  // of the first run, relative to LiveSearchReport::folder
};

// A group of runs with the same warning, or the same reason for having no verdict.
struct SearchNote {
  std::uint64_t runs = 0;
  std::string text;    // the message of the first run
  std::string folder;  // that run's folder, relative to LiveSearchReport::folder; may be empty
  bool is_suspicious = false;  // these unknown runs may have shown a bug
};

// One distinct traceback of a node that kept running. The texts are those of its first occurrence.
struct SearchTraceback {
  std::uint64_t runs = 0;
  std::string message;
  std::vector<std::string> stack;  // innermost frame first
  std::string node;
  bool is_programming_error = false;  // as far as its message suggests
  std::string folder;                 // relative to LiveSearchReport::folder; may be empty
};

struct FaultCount {
  std::uint64_t injected = 0, effective = 0;
};

struct LiveSearchReport {
  std::string target;
  std::string folder;  // the folder with the page and the runs that were kept
  Validity validity = Validity::unknown;
  std::uint64_t valid = 0, invalid = 0, unknown = 0;  // runs, without those made for shrinking
  std::vector<SearchFinding> findings = {};
  std::vector<SearchNote> unknowns = {}, warnings = {};  // the most frequent first
  std::vector<SearchTraceback> tracebacks = {};   // programming errors first, then the rarest
  std::map<std::string, FaultCount> faults = {};  // by kind
  // What no run has exercised: kinds of faults, workloads or actions, by the reason.
  std::map<std::string, std::vector<std::string>> not_exercised = {};
  // The same for faults that do not apply to the target. Only the JSON lists these.
  std::map<std::string, std::vector<std::string>> unsupported = {};
  std::uint64_t attempts = 0;  // runs that were made to reproduce and shrink findings
  std::string clocks = {};     // how fast the nodes' clocks ran, and why; may be empty
  std::vector<SearchUnconfirmed> unconfirmed = {};
  // Runs that were stopped while they waited for the system, grouped by a symptom that is not a
  // finding.
  std::vector<SearchNote> unfinished = {};
  // Error lines in logs that no run without faults has, ordered like `tracebacks`.
  std::vector<SearchNote> error_lines = {};
  std::map<std::string, Duration> times = {};  // the total time of all runs, by activity
};

// Returns a summary like "41 runs: 30 valid, 8 invalid, 3 unknown; 2 distinct findings".
std::string search_counts(const LiveSearchReport& report);
// Returns the terminal report of a search: each finding with the command that reproduces it, then
// warnings and what was not tried.
std::string search_text(const LiveSearchReport& report);
// Returns the HTML page. `link_prefix` is the path from the page to the report's folder, for links
// to runs.
std::string search_page(const LiveSearchReport& report, const std::string& link_prefix);
std::string search_json(const LiveSearchReport& report);

}  // namespace faultrig
