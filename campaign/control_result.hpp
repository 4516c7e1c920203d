// What the control runs of a run without a finding showed.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "checkers/built_in_checks.hpp"
#include "checkers/history/shown_text.hpp"
#include "runner/runner.hpp"

namespace faultrig {

// `reason` is empty if no control run was needed, or all passed.
struct ControlResult {
  std::string reason = {};
  std::string check = {};  // that is in doubt in the original run; empty if a warning suffices
  std::optional<Trial> control = {};  // the control run that had a finding
  bool is_confirmed = false;          // false if the control's own load may explain that finding
};

// Makes a control run whose findings count. `kind` completes the words "a control run". It reports
// an error in RunResult::environment_error, and does not throw.
using MakeControlRun = std::function<Trial(RunPlan, std::string_view kind)>;

// Returns why the run did not finish, or an empty string if it did.
inline std::string why_unfinished(const Trial& run) {
  if (run.was_cancelled) return "it was interrupted";
  if (!run.result.environment_error.empty()) return run.result.environment_error;
  return run.result.operations.empty() ? run.result.reason() : "";
}

// Returns "; see controls/NAME in this run's folder", or an empty string if it is not kept there.
inline std::string pointer_to_control(const Trial& trial, const Trial& control) {
  if (!trial.request.is_stored || control.folder.parent_path().filename() != "controls") return "";
  return "; see controls/" + control.folder.filename().string() + " in this run's folder";
}

// Returns the result of a control run whose findings all count. `lead` ends with its name, as in
// "a control run without faults".
inline ControlResult result_of_control(const Trial& trial, Trial run, const std::string& lead) {
  const std::string pointer = pointer_to_control(trial, run);
  if (run.result.validity == Validity::invalid) {
    const Finding finding = run.result.findings.front();
    return {lead + " showed `" + shown(finding.name()) + "`" + pointer, finding.check,
            std::move(run), true};
  }
  const std::string why = why_unfinished(run);
  if (why.empty()) return {};
  return {lead + " did not finish: " + why + pointer, std::string(checks::activity)};
}

}  // namespace faultrig
