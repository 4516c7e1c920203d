// Reads run folders: the result of a run, its record and its history.
//
// A run may have been killed at any moment, so every file may be missing or damaged.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "experiment/checked_run.hpp"
#include "experiment/exit_code.hpp"
#include "experiment/findings.hpp"
#include "harness/errors.hpp"
#include "reports/verdict_summary.hpp"

namespace faultrig {

// The summary of one run, whether it has just ended or is read from its folder. It is small enough
// to be kept for thousands of runs.
struct RunResult : VerdictSummary {
  std::vector<Finding> findings;           // empty unless the run is invalid
  std::uint64_t updates_under_faults = 0;  // updates that succeeded while a fault was active
  ScriptMetrics figures;                   // measurements of a Lua workload

  // These are copied from the record of the run.
  std::string digest;  // empty unless the run was simulated
  std::string version;
  std::string interrupted;
  StopCause stopped_by = StopCause::other;

  // Returns the first reason of the verdict that decided the validity, or "" for a valid run.
  std::string reason() const;
  // Returns the cause given by the verdict that decided the validity; it is empty for a valid run.
  WhyUnknown why() const;
  // Removes the verdict of this check, if there is one. The others then decide the validity.
  void ignore(std::string_view check);
};

// Whether the run had the verdict, the checker and the finding that the plan's [expect] names.
bool meets_expectation(const RunPlan& plan, const RunResult& result);

RunResult result_of(const JudgedRun& run);
// The result of a run that did not get as far as a verdict.
RunResult unfinished_result(UnknownCause cause, std::string reason);

// Returns whether the folder has a plan.toml, which marks it as a run of faultrig.
bool is_run_folder(const std::filesystem::path& folder);

// What could be read of a run's result from its folder.
struct StoredResult {
  enum class State { judged, no_verdict, damaged, newer_format };

  State state = State::no_verdict;
  RunResult result;  // unknown unless the run was checked
  Value record;      // run.json; nil if it cannot be read
  // What is wrong with verdict.json or run.json. A run is still checked if only run.json is
  // damaged.
  std::optional<UsageError> error;

  // The validity, or why there is none: "no verdict", "unreadable", "of a newer faultrig".
  std::string_view label() const;
};
// Reads verdict.json and run.json. Throws EnvironmentError if one is there and cannot be opened.
StoredResult read_run_result(const std::filesystem::path& folder);

// Reads the parts of the record that an explanation needs: plan, nodes, faults and hints. A missing
// or damaged file leaves its part empty. Throws UsageError if the plan cannot be read.
RunRecord record_of_run(const std::filesystem::path& folder);
// Reads the run's history, which is empty if the run did not get as far as writing one.
History history_of_run(const std::filesystem::path& folder);

// Checks a stored history again, and adds the stored verdicts that cannot be derived from a
// history: invariants, progress and faults without effect. Their evidence is only in the run's
// original report. A run without a stored verdict is unknown.
Judgement judge_stored(const RunRecord& record, const History& history,
                       std::span<const std::unique_ptr<Checker>> checkers,
                       const CheckBudget& budget);
// Reads a run folder and checks it again, with the checkers and the budget of its own plan.
JudgedRun check_run_folder(const std::filesystem::path& folder);

// Returns the contents of run.json: the record, and whatever else `read_run_result` needs.
Value stored_form_of(const JudgedRun& run);

}  // namespace faultrig
