#include "campaign/masked_losses.hpp"

#include <gtest/gtest.h>

#include <string_view>

#include "checkers/built_in_checks.hpp"
#include "checkers/possible_anomaly.hpp"

namespace faultrig {
namespace {

// Checks a counter's run with five indeterminate adds. Its control run has this result.
ControlResult check_with_control(const Trial& control) {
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

TEST(MaskedLossControls, an_anomaly_that_a_later_control_run_sets_aside_is_not_valid) {
  Trial trial{.request = {}};
  RunPlan& plan = trial.run.record.plan;
  plan.workload = trial.result.workload = "counter";
  plan.faults = {"link"};
  trial.run.record.faults.emplace_back();
  trial.result.operations["add"].ok = 100;
  trial.result.operations["add"].info = 5;
  RunPlan plain = plan;
  plain.fault_script.emplace_back("", "nemesis.script").set("fault", "link-cut");
  const auto make = [](const RunPlan& control_plan, std::string_view) {
    Trial control{.request = {}};
    control.result.operations["add"].ok = 100;
    Verdict& counter = control.result.verdicts.emplace_back();
    counter.checker = "counter";
    counter.validity = Validity::valid;
    if (!control_plan.fault_script.empty())
      add_doubt(counter, {UnknownCause::undecided, suspect_setup}, "its data is in /tmp");
    control.result.validity = counter.validity;
    return control;
  };
  const ControlResult result = MaskedLossControls().check(trial, plain, {"api -> db"}, make);
  EXPECT_EQ(result.check, checks::activity);
  EXPECT_NE(result.reason.find("its data is in /tmp"), std::string::npos);
}

TEST(MaskedLossControls, short_bursts_follow_if_lost_replies_leave_outcomes_unknown) {
  Trial trial{.request = {}};
  trial.run.record.plan.workload = trial.result.workload = "bank";
  trial.run.record.plan.faults = {"link"};
  trial.run.record.faults.emplace_back();
  trial.result.validity = Validity::valid;
  trial.result.operations["transfer"].ok = 100;
  trial.result.operations["transfer"].info = 5;
  RunPlan plain = trial.run.record.plan;
  plain.duration = std::chrono::seconds(30);
  plain.fault_script.emplace_back("", "nemesis.script").set("fault", "link-cut");
  const auto faults_of_controls = [&](std::uint64_t unknown) {
    Trial control = trial;
    control.result.operations["transfer"].info = unknown;
    std::vector<std::size_t> counts;
    MaskedLossControls().check(trial, plain, {Value("api -> db")},
                               [&](const RunPlan& plan, std::string_view) {
                                 counts.push_back(plan.fault_script.size());
                                 return control;
                               });
    return counts;
  };
  EXPECT_EQ(faults_of_controls(0), (std::vector<std::size_t>{0, 1}));
  EXPECT_EQ(faults_of_controls(40), (std::vector<std::size_t>{0, 1, 24}));
  plain.workload_options.set("check_transfers", true);
  // Transfers that the run could not check get funded control runs first.
  EXPECT_EQ(faults_of_controls(0), (std::vector<std::size_t>{0, 24, 0, 1}));
  trial.result.verdicts.emplace_back().checker = "transfers";
  EXPECT_EQ(faults_of_controls(0), (std::vector<std::size_t>{0, 1}));
  EXPECT_EQ(faults_of_controls(40), (std::vector<std::size_t>{0, 1, 24, 24}));
}

}  // namespace
}  // namespace faultrig
