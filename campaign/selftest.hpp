// The test of the tests: every planted bug of a target must be found by its plan, and the same plan
// over the same seeds must find nothing in the clean target.
//
// For each bug, seeds are tried from 1 upward until it has been found `finds` times or the plan's
// attempts are used up. Control runs then check the same seeds without the bug. The median gap
// between detections is reported as the number of seeds that the bug takes. All are complete runs,
// with faults, clients, invariants and checkers. Bugs with the same plan share their control runs.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"
#include "runner/hints/signature.hpp"
#include "runner/interruption.hpp"

namespace faultrig {

struct SelftestCase {
  PlantedBug bug;
  RunPlan plan;  // with the bug on
};

struct SelftestOptions {
  unsigned threads = 2;
  int finds = 5;  // stop trying a bug after this many detections
  Cancellation cancellation;
  std::function<void(const std::string&)> progress;  // receives each bug's name; may be empty
  // Whether to record each bug's symptoms for hints. If not, every run with the bug except that of
  // seed 1 stops at its first definite anomaly.
  bool wants_signatures = true;
};

// The selftest's result for one planted bug.
struct SelftestRow {
  std::string bug;
  std::string breaks;                       // the property that the bug violates
  bool was_tried = false;                   // false if the budget ran out first
  std::optional<std::uint64_t> first_seed;  // the lowest seed that found it
  std::uint64_t tried = 0;                  // seeds with the bug on
  std::uint64_t found = 0;                  // how many of them found it
  std::uint64_t median_seeds = 0;  // the median gap between detections, starting from seed 1
  std::string anomaly;             // the most common first finding
  std::vector<std::string> also;   // other findings, most frequent first
  std::uint64_t control_valid = 0;
  std::uint64_t control_unknown = 0;
  std::vector<std::string> false_alarms;  // "seed 7: election-safety"
  std::chrono::milliseconds took{};
  bool is_live = false;            // see live_selftest.hpp
  bool is_only_simulated = false;  // the selftest is live, and the bug has no live plan
};

struct SelftestResult {
  std::vector<SelftestRow> rows;
  std::vector<SignatureRecord> signatures;  // what was seen of each bug, for hints
};

// Simulates each case with its planted bug and without it, and returns how often the bug was
// detected and any false alarms.
SelftestResult selftest(const std::vector<SelftestCase>& cases, const TargetManifest& manifest,
                        const SelftestOptions& options);

// Returns whether the bug was detected by any simulated seed, or in most live tries.
bool is_found(const SelftestRow& row);
// Returns whether the bug was detected and its control runs raised no false alarm.
bool passed(const SelftestRow& row);

}  // namespace faultrig
