// A run that is cut short counts if it is invalid, so the cut itself must never make it so.
#include <gtest/gtest.h>

#include <string>

#include "campaign/campaign.hpp"
#include "experiment/targets.hpp"
#include "runner/bundled.hpp"

namespace faultrig {
namespace {

TEST(CutShort, no_reference_system_is_invalid_for_it) {
  std::size_t tried = 0;
  for (const std::string& target : simulated_targets()) {
    for (const std::string& workload : find_target(target).workloads) {
      RunPlan plan = read_plan("run = {target = '" + target + "', backend = 'sim'}", "plan.toml");
      plan.duration = std::chrono::seconds(2);
      plan.rate = 50;
      plan.faults = {"swarm"};
      plan.workload = workload;
      plan.places["run.workload"] = {find_target(target).file};
      std::unique_ptr<Runner> runner;
      try {
        runner = make_runner(resolve_plan(plan, PlanSource::file, 1), {});
      } catch (const UsageError&) {
        continue;  // the workload needs other options
      }
      int polls = 0, last_poll = -1;
      const Cancellation cut([&] { return ++polls > last_poll && last_poll >= 0 ? "enough" : ""; });
      if (runner->run({1}, cut).result.validity == Validity::invalid) continue;
      const int all_polls = polls;
      ++tried;
      for (const int percent : {5, 15, 30, 45, 60, 75, 90, 99}) {
        polls = 0;
        last_poll = all_polls * percent / 100;
        Trial trial = runner->run({1}, cut);
        ASSERT_TRUE(trial.was_cancelled);
        ignore_goals(trial.result);
        EXPECT_NE(trial.result.validity, Validity::invalid)
            << target << " " << workload << " at " << percent << " %: " << trial.result.reason();
      }
    }
  }
  EXPECT_GE(tried, simulated_targets().size());
}

}  // namespace
}  // namespace faultrig
