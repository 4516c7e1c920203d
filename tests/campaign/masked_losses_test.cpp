#include "campaign/masked_losses.hpp"

#include <gtest/gtest.h>

#include <string_view>

#include "checkers/built_in_checks.hpp"

namespace faultrig {
namespace {

// Checks a counter's run with five indeterminate adds. Its control run has this result.
MaskedLosses check_with_control(const Trial& control) {
  Trial trial{.request = {}};
  RunPlan& plan = trial.run.record.plan;
  plan.workload = trial.result.workload = "counter";
  plan.faults = {"kill-one"};
  trial.run.record.faults.emplace_back();
  trial.result.operations["add"].ok = 100;
  trial.result.operations["add"].info = 5;
  MaskedLossControls controls;
  return controls.check(trial, plan, {}, [&](const RunPlan&, std::string_view) { return control; });
}

TEST(MaskedLossControls, only_a_finished_control_run_removes_the_doubt) {
  Trial passed{.request = {}};
  passed.result.validity = Validity::valid;
  passed.result.operations["add"].ok = 100;
  EXPECT_EQ(check_with_control(passed).reason, "");

  Trial interrupted = passed;
  interrupted.was_cancelled = true;
  EXPECT_EQ(check_with_control(interrupted).check, checks::activity);
  EXPECT_TRUE(check_with_control(interrupted).reason.ends_with("not finish: it was interrupted"));

  Trial failed = passed;
  failed.result.environment_error = "disk full";
  EXPECT_EQ(check_with_control(failed).check, checks::activity);
  EXPECT_TRUE(check_with_control(failed).reason.ends_with("not finish: disk full"));
}

}  // namespace
}  // namespace faultrig
