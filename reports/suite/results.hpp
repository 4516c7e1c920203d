// The results of the cells of a suite: the data from which every report on a suite is made.
//
// suite.json holds the same. Its head comes first and is small; then a cell a line, some 400 bytes
// for one that passed, in the order of the suite's file.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/history/value.hpp"
#include "checkers/verdict.hpp"

namespace faultrig {

// How a cell stands with what was expected of it; from the best to the worst news.
enum class Standing {
  passed,
  expected,         // showed the anomaly it was meant to show
  quarantined,      // did not pass, and is known for it
  not_run,          // the budget ended, or somebody interrupted the suite
  unknown,          // the run says neither yes nor no
  too_little,       // valid, but below a floor
  missing_anomaly,  // valid, where an anomaly was to be shown
  environment,      // the machine refused something, twice
  crashed,          // the run ended without a verdict: a defect of ours, or no memory
  anomaly,
};
inline constexpr int standings = 10;

// "passed", "not-run" ...
std::string_view to_string(Standing standing);
// For people: "invalid", "skipped". Files keep the names of to_string.
std::string_view outcome_name(Standing standing);
// Whether there is nothing to tell of it.
bool is_good_news(Standing standing);

struct CellResult {
  std::string id, target, workload, faults, backend, options;  // as in the suite's file
  std::string seed;                                            // digits; the one that was used
  Standing standing = Standing::not_run;
  std::string reason;  // one line; empty for a cell that passed
  Validity verdict = Validity::unknown;
  int exit_code = 0;  // of the run
  int tries = 0;      // more than one after an environment failure, or to show an anomaly
  double seconds = 0;
  std::uint64_t operations = 0;  // that succeeded
  std::uint64_t faults_injected = 0;
  std::uint64_t faults_effective = 0;
  std::uint64_t updates_under_faults = 0;
  std::vector<std::string> findings;  // "linearizable: stale read"
  std::string fingerprint;            // equal for what is likely one defect; empty without anomaly
  std::string headline;               // of the story, or what ended the run
  std::string story;                  // in words; empty for a cell that passed
  std::string page;                   // of the run, from the suite's folder; empty: not kept
  std::string repeat_with;
  std::string image = {};  // the digest of the VM image that it ran in, if any
  friend bool operator==(const CellResult&, const CellResult&) = default;
};

// The standings that could stop a build and are forgiven.
struct Gate {
  bool unknown_passes = false;
  bool environment_passes = false;
  bool missing_anomaly_passes = false;
  bool not_run_passes = true;  // of a suite that ran out of its budget
  friend bool operator==(const Gate&, const Gate&) = default;
};

struct SuiteResults {
  std::string suite, profile;
  std::string digest;                // of all that decides results; equal for shards of one suite
  std::string version;               // of faultrig
  std::vector<std::string> builds;   // of faultrig that ran the cells; sorted; empty before 0.4
  std::string started_at;            // RFC 3339
  std::uint64_t seed = 0;            // from which fresh seeds were drawn
  double seconds = 0;                // of the wall clock; of several shards, the longest
  std::uint64_t cells_in_suite = 0;  // those of other shards included
  std::vector<std::string> shards;   // "hash:1/4"; sorted; empty: the whole suite
  std::string selection;             // what -k and others chose; empty: everything
  std::string interrupted;           // by what; empty: it ran to its end or that of its budget
  Gate gate;
  int exit_code = 0;                                         // as `faultrig run` has them
  std::vector<std::pair<std::string, std::string>> skipped;  // id and reason; sorted
  std::vector<CellResult> cells;                             // by comes_before
  friend bool operator==(const SuiteResults&, const SuiteResults&) = default;
};

// The order of cells in reports: by id, in which numbers count as such ("seed=2" before "seed=10").
bool comes_before(std::string_view a, std::string_view b);

// Whether a cell that stands so is known to fail, or may fail by the gate.
bool is_forgiven(Standing standing, const Gate& gate);

// How many cells stand so.
std::size_t count_of(const SuiteResults& results, Standing standing);
// "1 anomaly, 7 passed": the worst first.
std::string counts_in_words(const SuiteResults& results);
// "valid", "anomaly", "unknown", "environment failure" ...: what the exit code means.
std::string_view verdict_of(const SuiteResults& results);
// The same for reports, with the names that outcomes have in runs.
std::string_view outcome_name(const SuiteResults& results);
// The cells that are no good news, the worst first.
std::vector<const CellResult*> bad_news(const SuiteResults& results);

}  // namespace faultrig
