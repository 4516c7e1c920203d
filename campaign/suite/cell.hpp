// A cell is one entry of a suite's test matrix: what to run, the expected result, and a stable id.
//
// The id lists the cell's parameters and does not depend on its position in the file, so adding
// cells renames none: "raft_kv/register/partition,kill/sim/nodes=3/seed=7". The results of suites,
// shards and test reports are matched by it. It shows a secret as ***.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/plan/secret.hpp"
#include "runner/runner.hpp"

namespace faultrig {

// The minimum activity that a run needs in order to pass; 0 means no minimum.
struct MinActivity {
  std::uint64_t operations = 0;            // successful operations
  std::uint64_t faults = 0;                // faults that took effect
  std::uint64_t updates_under_faults = 0;  // updates that succeeded while a fault was active
  friend bool operator==(const MinActivity&, const MinActivity&) = default;
};

// The result that a suite expects of a cell.
struct Expectation {
  bool is_anomaly = false;  // if set, the cell fails unless it shows an anomaly
  std::string anomaly;      // a part of the expected anomaly's name; empty: any
  std::string quarantine;   // if not empty, why the cell's result cannot fail the suite
  std::string until;        // last day of the quarantine, "2027-03-01"; empty: without end
  MinActivity min_activity;
  std::uint64_t attempts = 1;  // seeds that are tried until one shows the anomaly
  friend bool operator==(const Expectation&, const Expectation&) = default;
};

struct Cell {
  std::string id;
  std::string target;  // these are as written in the file; empty: the default of `faultrig run`
  std::string plan;
  std::string workload;
  std::string faults;
  std::string backend;
  std::string options;                        // as the id shows them: "nodes=3,rate=50"
  std::map<std::string, std::string> fields;  // flags of `faultrig run` and their values
  std::vector<std::string> bugs;
  std::vector<Secret> settings;       // arguments of --set; any of them may contain a password
  std::optional<std::uint64_t> seed;  // empty: a fresh one each time the suite runs
  std::uint64_t round = 0;     // its index among the seeds of its combination; low ones run first
  bool is_regression = false;  // its seed failed once, and is run before all others
  bool comes_first = false;    // it is a regression seed, or it failed last time
  Expectation expectation;
};

// Returns the id of a cell whose other members are set. `seed_name` is "7", or "fresh1" for a fresh
// seed.
std::string id_of(const Cell& cell, std::string_view seed_name);

// Whether the id contains the pattern, in which * stands for any text.
bool matches(std::string_view id, std::string_view pattern);

// Derives a seed, short enough to type, for a cell that has no fixed one.
std::uint64_t fresh_seed(std::uint64_t suite_seed, std::string_view id);

// A resolved cell, ready to run as a command or on a runner. All seeds of a combination share the
// pointers.
struct PlannedCell {
  Cell cell;
  std::uint64_t seed = 0;
  BackendTraits backend = {};                // as resolved
  std::chrono::milliseconds min_duration{};  // the minimum duration of its run; 0 for a simulation
  bool has_faults = true;                    // as resolved
  // `faultrig run` with the flags of the cell, except for --seed and --runs.
  std::shared_ptr<const std::vector<std::string>> command = {};
  // Null unless forked workers can execute the run, which is much faster than the command.
  std::shared_ptr<Runner> runner = {};
};

}  // namespace faultrig
