// One experiment of a suite: what is run, what is expected of it, and the name it keeps.
//
// The id says what was chosen for the cell and nothing of its place in the file, so that adding
// cells renames none: "raft_kv/register/partition,kill/sim/nodes=3/seed=7". Results of two suites,
// shards and test reports are joined by it. It shows a secret as ***.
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

// What a run has to show at least; 0: not asked. A pass below that is no pass.
struct Floors {
  std::uint64_t operations = 0;            // that succeeded
  std::uint64_t faults = 0;                // that took effect
  std::uint64_t updates_under_faults = 0;  // that succeeded while a fault was active
  friend bool operator==(const Floors&, const Floors&) = default;
};

struct Expectation {
  bool is_anomaly = false;  // strict: a cell that does not show it fails
  std::string anomaly;      // which one, by words of its name; empty: any
  std::string quarantine;   // the reason for which the cell does not gate; empty: it does
  std::string until;        // last day of the quarantine, "2027-03-01"; empty: without end
  Floors floors;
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
  std::vector<Secret> settings;       // of --set; any of them may contain a password
  std::optional<std::uint64_t> seed;  // empty: a fresh one each time the suite runs
  std::uint64_t round = 0;  // its place among the seeds of its combination; low ones are run first
  bool is_regression = false;  // its seed failed once, and is run before all others
  bool comes_first = false;    // for that reason, or since it failed the last time
  Expectation expectation;
};

// The id of a cell whose other members are set. `seed_name` is "7", or "fresh1" for a fresh one.
std::string id_of(const Cell& cell, std::string_view seed_name);

// Whether the id contains the pattern, in which * stands for any text.
bool matches(std::string_view id, std::string_view pattern);

// The seed of a cell that has none of its own, as short as one that a person types.
std::uint64_t fresh_seed(std::uint64_t suite_seed, std::string_view id);

// A cell of a suite that is ready to run, in another process or by a runner of this one.

// The pointers are shared by all seeds of a combination.
struct PlannedCell {
  Cell cell;
  std::uint64_t seed = 0;             // with which it is run
  BackendTraits backend = {};         // as resolved
  std::chrono::milliseconds usual{};  // what a run takes at least; 0 for a simulation
  // `faultrig run` with the flags of the cell, except for --seed and --runs.
  std::shared_ptr<const std::vector<std::string>> command = {};
  // Null unless copies of this process can make the runs, which is much faster than the command.
  std::shared_ptr<Runner> runner = {};
};

}  // namespace faultrig
