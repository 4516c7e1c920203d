#include "campaign/missing_work.hpp"

#include <gtest/gtest.h>

#include "checkers/built_in_checks.hpp"

namespace faultrig {
namespace {

// For the remaining rows of an invariant, where each control run records only this kind of fault.
std::string cause_with(const std::string& injected, bool has_worker) {
  TargetManifest manifest;
  manifest.services.resize(has_worker ? 2 : 1);
  manifest.services.front().name = "db";
  manifest.services.front().gets_clients = true;
  if (has_worker) {
    manifest.services.back().name = "worker";
    manifest.services.back().depends_on = {"db"};
  }
  Trial trial{.request = {}};
  trial.run.record.faults.emplace_back().kind = "kill-one";
  Finding finding;
  finding.check = checks::invariants;
  return MissingWorkControls().harmless_cause(
      finding, trial, RunPlan(), manifest, [&](const RunPlan&, std::string_view) {
        Trial control{.request = {}};
        control.run.record.faults.emplace_back().kind = injected;
        return control;
      });
}

TEST(MissingWork, a_workers_rows_are_unconfirmed_if_no_control_run_can_set_the_clocks) {
  EXPECT_NE(cause_with("kill-one", true).find("set a deadline"), std::string::npos);
  EXPECT_EQ(cause_with("clock-jump", true), "");
  EXPECT_EQ(cause_with("kill-one", false), "");
}

}  // namespace
}  // namespace faultrig
