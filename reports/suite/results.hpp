// The results of a suite, from which all of its reports are made. A cell is one entry of the
// suite's test matrix.
//
// suite.json holds the same data: a small header, and then one line for each cell, sorted by id. A
// cell that passed takes about 400 bytes.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/history/value.hpp"
#include "checkers/verdict.hpp"

namespace faultrig {

// A cell's outcome compared with what was expected, from best to worst.
enum class CellStatus {
  passed,
  expected,               // showed the anomaly it was meant to show
  quarantined,            // did not pass, but is marked as a known failure
  not_run,                // the time budget ran out, or the suite was interrupted
  unknown,                // the verdict was unknown
  insufficient_activity,  // valid, but below the required minimum of activity
  missing_anomaly,        // valid, although an anomaly was expected
  environment,            // an environment error occurred twice
  crashed,                // the run ended without a verdict: a bug in faultrig, or out of memory
  anomaly,
};
inline constexpr int cell_status_count = 10;  // the number of enumerators

// Returns the name that files store: "passed", "not-run" ...
std::string_view to_string(CellStatus standing);
// Returns the name that reports display: "invalid", "skipped" ...
std::string_view outcome_name(CellStatus standing);
// Returns whether the cell passed or showed its expected anomaly.
bool is_passing_status(CellStatus standing);

struct CellResult {
  std::string id, target, workload, faults, backend, options;  // as in the suite's file
  std::string seed;                                            // the seed that was used, in decimal
  CellStatus status = CellStatus::not_run;
  std::string reason;  // one line; empty for a cell that passed
  Validity verdict = Validity::unknown;
  int exit_code = 0;  // of the run
  int tries = 0;      // more than one after an environment failure, or to show an anomaly
  double seconds = 0;
  std::uint64_t operations = 0;  // the number of successful operations
  std::uint64_t faults_injected = 0;
  std::uint64_t faults_effective = 0;
  std::uint64_t updates_under_faults = 0;
  std::vector<std::string> findings;  // "linearizable: stale read"
  std::string fingerprint;            // equal for what is likely one defect; empty without anomaly
  std::string headline;               // the explanation's headline, or what ended the run
  std::string story;                  // the explanation as text; empty for a cell that passed
  std::string page;                   // the run's report, relative to the suite; empty if not kept
  std::string repeat_with;
  std::string image = {};  // the digest of the VM image that it ran in, if any
  friend bool operator==(const CellResult&, const CellResult&) = default;
};

// Which inconclusive outcomes are allowed without failing the build.
struct Gate {
  bool unknown_passes = false;
  bool environment_passes = false;
  bool missing_anomaly_passes = false;
  bool not_run_passes = true;  // cells that were skipped because the budget ran out
  friend bool operator==(const Gate&, const Gate&) = default;
};

struct SuiteResults {
  std::string suite, profile;
  std::string digest;                // a hash of all that affects results; equal for all shards
  std::string version;               // of faultrig
  std::vector<std::string> builds;   // the faultrig builds that ran cells; sorted; empty before 0.4
  std::string started_at;            // RFC 3339
  std::uint64_t seed = 0;            // the seed from which the cells' random seeds were drawn
  double seconds = 0;                // wall-clock time; for several shards, the longest
  std::uint64_t cells_in_suite = 0;  // including the cells of other shards
  std::vector<std::string> shards;   // "hash:1/4"; sorted; empty: the whole suite
  std::string selection;             // the filters, such as -k; empty if all cells were selected
  std::string interrupted;           // what interrupted it; empty if it ended or used up its budget
  Gate gate;
  int exit_code = 0;                                         // the same codes as `faultrig run`
  std::vector<std::pair<std::string, std::string>> skipped;  // id and reason; sorted
  std::vector<CellResult> cells;                             // sorted by id in natural order
  friend bool operator==(const SuiteResults&, const SuiteResults&) = default;
};

// Compares cell ids in natural order, so that "seed=2" precedes "seed=10".
bool cell_id_less(std::string_view a, std::string_view b);

// Returns whether this outcome is tolerated, because the cell is quarantined or the gate allows it.
// It is false for `not_run`, whatever the gate says.
bool is_tolerated_status(CellStatus standing, const Gate& gate);

// Returns the number of cells with this outcome.
std::size_t count_of(const SuiteResults& results, CellStatus standing);
// Formats the number of cells with each outcome, the worst first.
std::string describe_cell_counts(const SuiteResults& results);
// Returns the meaning of the suite's exit code: "valid", "anomaly", "unknown", "environment
// failure" ...
std::string_view verdict_of(const SuiteResults& results);
// Like `verdict_of`, but with the names that reports display: "invalid", "error" ...
std::string_view outcome_name(const SuiteResults& results);
// Returns the cells that neither passed nor showed their expected anomaly, the worst first.
std::vector<const CellResult*> failing_cells(const SuiteResults& results);

}  // namespace faultrig
