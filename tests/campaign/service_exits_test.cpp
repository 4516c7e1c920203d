#include "campaign/service_exits.hpp"

#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <vector>

#include "checkers/built_in_checks.hpp"

namespace faultrig {
namespace {

// A run in which the database was killed, and the worker then exited.
struct WorkerExit : testing::Test {
  WorkerExit() {
    manifest.services.emplace_back().name = "worker";
    Service& database = manifest.services.emplace_back();
    database.name = "db";
    database.recipe = "postgres";
    record.nodes.resize(2);
    record.nodes[0].name = record.nodes[0].service = "worker";
    record.nodes[1].name = record.nodes[1].service = "db";
    record.nodes[0].deaths = {"exit 1 at 2.5 s"};
    record.plan.duration = std::chrono::hours(1);
    add_kill("db");
    control.result.validity = Validity::valid;
    control.result.operations["add"].ok = 100;
  }

  void add_kill(const std::string& node) {
    FaultRecord& fault = record.faults.emplace_back();
    fault.kind = "kill-one";
    fault.targets = {node};
    fault.order = Value::map({{"fault", "kill-one"}, {"targets", Value::List{Value(node)}}});
  }

  ControlResult check() {
    return controls.check(trial, record.plan, manifest, [&](const RunPlan& plan, std::string_view) {
      plans.push_back(plan);
      return control;
    });
  }

  TargetManifest manifest;
  Trial trial{.request = {}}, control{.request = {}};
  RunRecord& record = trial.run.record;
  ServiceExitControls controls;
  std::vector<RunPlan> plans;
};

TEST_F(WorkerExit, gets_one_control_run_that_keeps_only_the_kills_of_the_worker) {
  add_kill("worker");
  EXPECT_EQ(check().reason, "");
  EXPECT_EQ(check().reason, "");
  ASSERT_EQ(plans.size(), 1U);
  EXPECT_EQ(plans[0].fault_script.size(), 1U);
  EXPECT_EQ(plans[0].duration, std::chrono::minutes(5));
}

TEST_F(WorkerExit, needs_none_if_it_was_clean_or_allowed_or_there_was_no_outage) {
  manifest.failures.allowed_statuses = {3};
  record.nodes[0].deaths = {"exit 0 at 1.0 s", "exit 3 at 2.0 s", "signal 9 (SIGKILL) at 3.0 s"};
  record.nodes[1].deaths = {"exit 1 at 1.0 s"};
  check();
  record.nodes[0].deaths = {"exit 1 at 1.0 s"};
  record.faults.clear();
  check();
  add_kill("worker");
  check();
  EXPECT_TRUE(plans.empty());
}

TEST_F(WorkerExit, stays_in_doubt_if_the_control_run_does_not_finish) {
  control.was_cancelled = true;
  const ControlResult result = check();
  EXPECT_EQ(result.check, checks::crashes);
  EXPECT_EQ(result.reason,
            "worker exited during the faults, and a control run without faults did not finish: it "
            "was interrupted");
}

}  // namespace
}  // namespace faultrig
