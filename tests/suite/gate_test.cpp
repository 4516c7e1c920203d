// From the run of a cell, and what was expected of it, to one answer.
#include "campaign/suite/results.hpp"

#include <gtest/gtest.h>

#include "campaign/suite/cell_result.hpp"
#include "harness/errors.hpp"
#include "reports/suite/json.hpp"

namespace faultrig {
namespace {

constexpr const char* today = "2027-02-28";

CellResult run_that(int exit_code, Validity verdict) {
  CellResult result;
  result.id = "raft_kv/kill/seed=1";
  result.target = "raft_kv";
  result.faults = "kill";
  result.exit_code = exit_code;
  result.verdict = verdict;
  result.operations = 100;
  result.faults_effective = 3;
  result.updates_under_faults = 20;
  if (verdict == Validity::invalid) result.findings = {"linearizable: stale read"};
  return result;
}

CellStatus standing_of(CellResult result, const Expectation& expectation) {
  assess(result, expectation, today);
  return result.status;
}

TEST(Assessment, without_an_expectation_a_cell_stands_as_its_run_ended) {
  EXPECT_EQ(standing_of(run_that(0, Validity::valid), {}), CellStatus::passed);
  EXPECT_EQ(standing_of(run_that(1, Validity::invalid), {}), CellStatus::anomaly);
  EXPECT_EQ(standing_of(run_that(2, Validity::unknown), {}), CellStatus::unknown);
  EXPECT_EQ(standing_of(run_that(3, Validity::unknown), {}), CellStatus::environment);
  EXPECT_EQ(standing_of(run_that(255, Validity::unknown), {}), CellStatus::crashed);
  EXPECT_EQ(standing_of(run_that(139, Validity::unknown), {}), CellStatus::crashed);
  EXPECT_EQ(standing_of(run_that(130, Validity::unknown), {}), CellStatus::not_run);
}

TEST(Assessment, a_machine_that_refused_does_not_hide_an_anomaly) {
  EXPECT_EQ(standing_of(run_that(3, Validity::invalid), {}), CellStatus::anomaly);
}

TEST(Assessment, an_expected_anomaly_is_strict) {
  Expectation expectation;
  expectation.is_anomaly = true;
  EXPECT_EQ(standing_of(run_that(1, Validity::invalid), expectation), CellStatus::expected);
  EXPECT_EQ(standing_of(run_that(0, Validity::valid), expectation), CellStatus::missing_anomaly);
  expectation.anomaly = "stale-read";
  EXPECT_EQ(standing_of(run_that(1, Validity::invalid), expectation), CellStatus::expected);
  expectation.anomaly = "lost write";
  EXPECT_EQ(standing_of(run_that(1, Validity::invalid), expectation), CellStatus::anomaly);
  EXPECT_EQ(standing_of(run_that(2, Validity::unknown), expectation), CellStatus::unknown);
}

// Its run is valid and ends with 2.
TEST(Assessment, what_a_plan_promises_holds_unless_the_suite_expects_something) {
  const CellResult run = run_that(2, Validity::valid);
  EXPECT_EQ(standing_of(run, {}), CellStatus::unknown);
  Expectation expectation;
  expectation.is_anomaly = true;
  EXPECT_EQ(standing_of(run, expectation), CellStatus::missing_anomaly);
}

TEST(Assessment, a_quarantine_holds_to_its_last_day) {
  Expectation expectation;
  expectation.quarantine = "being mended";
  EXPECT_EQ(standing_of(run_that(1, Validity::invalid), expectation), CellStatus::quarantined);
  EXPECT_EQ(standing_of(run_that(0, Validity::valid), expectation), CellStatus::passed);
  expectation.until = "2027-02-28";
  EXPECT_EQ(standing_of(run_that(1, Validity::invalid), expectation), CellStatus::quarantined);
  expectation.until = "2027-02-27";
  EXPECT_EQ(standing_of(run_that(1, Validity::invalid), expectation), CellStatus::anomaly);
}

TEST(Assessment, a_pass_below_a_floor_is_no_pass) {
  Expectation expectation;
  expectation.min_activity = {100, 3, 20};
  EXPECT_EQ(standing_of(run_that(0, Validity::valid), expectation), CellStatus::passed);
  expectation.min_activity = {101, 0, 0};
  EXPECT_EQ(standing_of(run_that(0, Validity::valid), expectation),
            CellStatus::insufficient_activity);
  expectation.min_activity = {0, 4, 0};
  EXPECT_EQ(standing_of(run_that(0, Validity::valid), expectation),
            CellStatus::insufficient_activity);
  expectation.min_activity = {0, 0, 21};
  EXPECT_EQ(standing_of(run_that(0, Validity::valid), expectation),
            CellStatus::insufficient_activity);
  CellResult calm = run_that(0, Validity::valid);
  calm.faults = "none";
  EXPECT_EQ(standing_of(calm, expectation), CellStatus::passed) << "nobody wanted faults there";
}

SuiteResults results_with(std::initializer_list<CellStatus> all) {
  SuiteResults results;
  results.digest = "d";
  for (const CellStatus standing : all) {
    CellResult cell;
    cell.id = "cell" + std::to_string(results.cells.size());
    cell.status = standing;
    results.cells.push_back(std::move(cell));
  }
  return results;
}

TEST(Gate, the_worst_cell_decides) {
  EXPECT_EQ(exit_code_of(results_with({})), 4);
  EXPECT_EQ(exit_code_of(results_with({CellStatus::passed, CellStatus::expected})), 0);
  EXPECT_EQ(exit_code_of(results_with({CellStatus::passed, CellStatus::quarantined})), 0);
  EXPECT_EQ(exit_code_of(results_with({CellStatus::unknown, CellStatus::passed})), 2);
  EXPECT_EQ(exit_code_of(results_with({CellStatus::insufficient_activity, CellStatus::passed})), 2);
  EXPECT_EQ(exit_code_of(results_with({CellStatus::missing_anomaly})), 2);
  EXPECT_EQ(exit_code_of(results_with({CellStatus::environment, CellStatus::unknown})), 3);
  EXPECT_EQ(exit_code_of(results_with({CellStatus::crashed, CellStatus::environment})), 255);
  EXPECT_EQ(exit_code_of(results_with({CellStatus::anomaly, CellStatus::crashed})), 1);
}

TEST(Gate, what_the_file_lets_pass_does_not_decide) {
  SuiteResults results = results_with({CellStatus::unknown, CellStatus::passed});
  results.gate.unknown_passes = true;
  EXPECT_EQ(exit_code_of(results), 0);
  results.cells.at(1).status = CellStatus::environment;
  EXPECT_EQ(exit_code_of(results), 3);
  results.gate.environment_passes = true;
  EXPECT_EQ(exit_code_of(results), 0);
}

TEST(Gate, a_spent_budget_passes_unless_nothing_was_run) {
  EXPECT_EQ(exit_code_of(results_with({CellStatus::not_run, CellStatus::passed})), 0);
  EXPECT_EQ(exit_code_of(results_with({CellStatus::not_run, CellStatus::not_run})), 2);
}

TEST(Gate, a_shard_without_cells_stops_nothing) {
  SuiteResults results;
  EXPECT_EQ(exit_code_of(results), 4);
  results.shards = {"hash:1/4"};
  EXPECT_EQ(exit_code_of(results), 0);
}

TEST(SuiteJson, is_read_as_it_was_written) {
  SuiteResults results = results_with({CellStatus::passed, CellStatus::anomaly});
  results.suite = "nightly";
  results.profile = "pr";
  results.seed = 18'446'744'073'709'551'615u;
  results.seconds = 1.5;
  results.shards = {"hash:1/2"};
  results.exit_code = 1;
  results.skipped = {{"a", "why"}};
  CellResult& bad = results.cells.at(1);
  bad.findings = {"linearizable: stale read"};
  bad.story = "two\nlines, \"quoted\" and \x1b[31m";
  bad.seed = "18446744073709551615";
  const std::string text = suite_json(results);
  SuiteResults again = read_suite_json(text, "suite.json");
  EXPECT_EQ(suite_json(again), text);
  again.cells.at(1).story = bad.story;  // what steers a terminal is written out
  EXPECT_EQ(again, results);
}

TEST(SuiteJson, refuses_other_files_and_newer_ones) {
  for (const char* text : {"", "{", "[]", "{}", "{\"digest\":\"d\",\"cells\":[{}]}",
                           "{\"format\":2,\"digest\":\"d\",\"cells\":[]}"}) {
    EXPECT_THROW(read_suite_json(text, "suite.json"), UsageError) << text;
  }
}

}  // namespace
}  // namespace faultrig
