// The machine-readable reports.
#include <gtest/gtest.h>

#include "checkers/history/json.hpp"
#include "harness/run/service.hpp"
#include "reports/json.hpp"
#include "reports/junit.hpp"
#include "reports/text.hpp"
#include "tests/reports/run_support.hpp"

namespace faultrig {
namespace {

TEST(VerdictJson, CarriesVerdictsEvidenceAndExitCode) {
  StaleRun run;
  const std::string text = verdict_json(run.report());
  EXPECT_EQ(text.back(), '\n');
  const Value value = parse_json(text);
  EXPECT_EQ(value.string_or("validity", ""), "invalid");
  EXPECT_EQ(value.integer_or("exit_code", -1), 1);
  EXPECT_EQ(value.string_or("seed", ""), "4711");
  const Value& checker = value.find("checkers")->as_list().front();
  EXPECT_EQ(checker.string_or("name", ""), "linearizable");
  const Value& evidence = *checker.find("evidence");
  EXPECT_EQ(evidence.integer_or("key", -1), 17);
  ASSERT_EQ(evidence.find("core")->as_list().size(), 3u);
  const Value& read = evidence.find("core")->as_list().back();
  EXPECT_EQ(read.string_or("f", ""), "read");
  EXPECT_EQ(read.integer_or("output", -1), 38);
  EXPECT_EQ(read.integer_or("invoke_ns", -1), 4'125'000'000);
  EXPECT_EQ(value.find("operations")->find("write")->integer_or("info", -1), 1);
  EXPECT_EQ(value.find("faults")->integer_or("took_effect", -1), 2);
}

TEST(VerdictJson, TellsTheStoryWithItsOperations) {
  StaleRun run;
  const Value value = parse_json(verdict_json(run.report()));
  const Value& chapter = value.find("story")->as_list().at(0);
  EXPECT_EQ(chapter.string_or("headline", ""), value.string_or("headline", "?"));
  const Value& step = chapter.find("steps")->as_list().at(2);
  EXPECT_TRUE(
      step.string_or("text", "").ends_with("read 38 from key 17 on n2 at 4.125 s (event 4)."));
  EXPECT_EQ(step.find("operations")->to_string(), "[4]");
  EXPECT_EQ(chapter.find("in_force")->as_list().size(), 2u);
}

TEST(VerdictJson, IndentingKeepsTheValue) {
  const Value value = parse_json(R"({"a":[],"b":{},"c":[1,[2,{"d":"\"x\n"}]],"e":null})");
  EXPECT_EQ(parse_json(indented_json(value)), value);
  EXPECT_EQ(indented_json(Value::list({1, 2})), "[\n  1,\n  2\n]\n");
}

TEST(Junit, InvalidIsAFailureAndUnknownAnError) {
  StaleRun run;
  Verdict unknown;
  unknown.checker = "faults";
  unknown.reasons = {"no <partition> took effect"};
  run.verdicts.push_back(unknown);
  const std::string text = junit_xml(run.report());
  EXPECT_NE(text.find("tests=\"3\" failures=\"1\" errors=\"1\""), std::string::npos) << text;
  EXPECT_NE(text.find("<failure message=\"key 17: no order"), std::string::npos);
  EXPECT_NE(text.find("<error message=\"no &lt;partition&gt; took effect\">"), std::string::npos);
  EXPECT_NE(text.find("read -&gt; 38"), std::string::npos) << "the story is in the failure";
}

// Filters know a case by its own names; GitLab tells cases apart by that of their suite as well.
TEST(Junit, SuitesSayFaultsAndBackendAndCasesKeepTheirNames) {
  StaleRun run;
  const std::string text = junit_xml(run.report());
  EXPECT_NE(text.find("<testsuite name=\"raft_kv register (partition, kill on local)\""),
            std::string::npos)
      << text;
  EXPECT_NE(text.find("<testcase classname=\"faultrig.raft_kv register\" name=\"linearizable\" "
                      "time=\"5.600\">"),
            std::string::npos)
      << text;
  EXPECT_NE(text.find("timestamp=\"2026-01-02T03:04:05Z\""), std::string::npos);
  run.record.plan.faults.clear();
  run.record.plan.backend = "docker";
  EXPECT_NE(junit_xml(run.report()).find("register (no faults on docker)\""), std::string::npos);
}

TEST(TerminalSummary, TheHeadlineCountsAnswersAndSecondsWithAnUpdate) {
  StaleRun run;
  Report report = run.report();
  report.verdicts = report.verdicts.subspan(1);
  report.validity = Validity::valid;
  run.verdicts[1].statistics.emplace_back(seconds_with_update, "7 of 10");
  EXPECT_TRUE(terminal_summary(report, false)
                  .starts_with("VALID  No anomalies found in 5 answered operations; updates "
                               "succeeded in 7 of 10 s."));
  const Value value = parse_json(verdict_json(report));
  EXPECT_EQ(value.integer_or("answered_operations", -1), 5);
}

}  // namespace
}  // namespace faultrig
