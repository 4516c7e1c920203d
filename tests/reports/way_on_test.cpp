#include "reports/story/advice.hpp"

#include <gtest/gtest.h>

#include "tests/expected_text.hpp"
#include "tests/reports/run_support.hpp"

namespace faultrig {
namespace {

TEST(WayOn, an_anomaly_of_a_live_run_gets_the_attempts_that_its_rate_asks_for) {
  StaleRun run;
  Report report = run.report();
  EXPECT_FALSE(way_to_repeat(report).is_exact);
  EXPECT_TRUE(way_to_repeat(report).command.ends_with(" --seed 4711 --attempts 20"));
  run.record.plan.expected_attempts = 30;  // it took up to so many to see it once
  EXPECT_TRUE(way_to_repeat(report).command.ends_with(" --attempts 90"));
}

TEST(WayOn, runs_that_repeat_need_one_attempt) {
  StaleRun run;
  run.record.plan.backend = "machine";
  EXPECT_TRUE(way_to_repeat(run.report()).is_exact);
  EXPECT_EQ(way_to_repeat(run.report()).command, run.record.repeat_with);
  run.record.plan.backend = "sim";
  run.record.simulation.emplace();
  EXPECT_EQ(way_to_repeat(run.report()).command, run.record.repeat_with);
}

TEST(WayOn, a_valid_run_leads_to_many_like_it) {
  StaleRun run;
  Report report = run.report();
  EXPECT_FALSE(way_to_be_surer(report)) << "there is an anomaly to look at";
  report.validity = Validity::valid;
  EXPECT_FALSE(way_to_be_surer(report)) << "a planted bug that did not show";
  run.record.plan.bugs.clear();
  run.record.repeat_with = "faultrig run raft_kv --seed 4711";
  ASSERT_TRUE(way_to_be_surer(report));
  EXPECT_EQ(way_to_be_surer(report)->command, "faultrig run raft_kv --attempts 20");
  run.record.simulation.emplace();
  EXPECT_EQ(way_to_be_surer(report)->command, "faultrig run raft_kv --seeds 1..1000");
}

TEST(WayOn, requests_that_time_out_without_a_fault_are_told) {
  StaleRun run;
  run.record.hints = {"faults of power were not tried"};
  run.operations = {make_operation(0, "read", {}, 1, Outcome::ok, 1, 2, "n1"),
                    make_operation(1, "read", {}, {}, Outcome::info, 1, 2, "n1")};
  run.operations[1].error = "timed-out: no answer";
  EXPECT_EQ(remarks_on_valid(run.report()), run.record.hints) << "there were faults";
  run.record.faults.clear();
  ASSERT_EQ(remarks_on_valid(run.report()).size(), 2u);
  EXPECT_TEXT(remarks_on_valid(run.report()).front());
}

}  // namespace
}  // namespace faultrig
