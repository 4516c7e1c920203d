#include "experiment/findings.hpp"

#include <gtest/gtest.h>

#include "experiment/run_folder.hpp"
#include "harness/store.hpp"
#include "live/machine/work_folder.hpp"
#include "tests/campaign/plans_support.hpp"
#include "workloads/workload.hpp"

namespace faultrig {
namespace {

using Names = std::vector<std::string>;

Verdict verdict_of(const std::string& checker, Validity validity) {
  Verdict verdict;
  verdict.checker = checker;
  verdict.validity = validity;
  return verdict;
}

BrokenInvariant broken(const std::string& property) {
  BrokenInvariant invariant;
  invariant.property = property;
  return invariant;
}

TEST(Findings, nothing_wrong_is_no_finding) {
  JudgedRun run;
  run.judgement.verdicts = {verdict_of("linearizable", Validity::valid),
                            verdict_of("faults", Validity::unknown)};
  EXPECT_TRUE(finding_names(run).empty());
}

TEST(Findings, broken_invariants_come_first_in_their_order_and_then_the_checkers) {
  JudgedRun run;
  run.record.broken_invariants = {broken("log-matching"), broken("election-safety")};
  run.judgement.verdicts = {verdict_of("linearizable", Validity::invalid),
                            verdict_of("invariants", Validity::invalid),
                            verdict_of("progress", Validity::invalid)};
  EXPECT_EQ(finding_names(run),
            (Names{"log-matching", "election-safety", "linearizable", "progress"}));
}

TEST(Findings, a_history_that_is_not_linearizable_has_the_name_of_its_shape) {
  const std::vector<Event> events = [] {
    const auto event = [](std::int64_t index, ProcessId process, EventType type, const char* f,
                          Value value) {
      return Event{index,    Time(index * 1'000), process,      type, f,
                   Value(1), std::move(value),    std::nullopt, "n1"};
    };
    return std::vector<Event>{
        event(0, 0, EventType::invoke, "write", 1),      event(1, 0, EventType::ok, "write", 1),
        event(2, 0, EventType::invoke, "write", 2),      event(3, 0, EventType::ok, "write", 2),
        event(4, 1, EventType::invoke, "read", Value()), event(5, 1, EventType::ok, "read", 1)};
  }();
  JudgedRun run;
  run.history = history_from(events);
  const Workload workload = make_workload(simulated_plan());
  run.judgement = judge(run.history, workload.checkers, {}, nullptr);
  EXPECT_EQ(run.judgement.validity, Validity::invalid);
  EXPECT_EQ(finding_names(run), Names{"linearizable: stale read"});
}

// The findings that are read back from an invalid run with this run.json.
std::vector<Finding> stored_findings(const std::string& record) {
  const live::WorkFolder folder(std::filesystem::temp_directory_path());
  write_file(folder.path() / "run.json", record);
  write_file(folder.path() / "verdict.json",
             R"({"validity":"invalid","checkers":[{"name":"progress","validity":"invalid"}]})");
  return read_run_result(folder.path()).result.findings;
}

TEST(Findings, a_rule_that_is_named_like_a_check_is_still_a_rule_when_read_back) {
  JudgedRun run;
  run.record.broken_invariants = {broken("progress")};
  run.judgement.verdicts = {verdict_of("progress", Validity::invalid)};
  const std::vector<Finding> findings = stored_findings(stored_form_of(run).to_string());
  ASSERT_EQ(findings.size(), 2u);
  EXPECT_EQ(findings[0].check, "invariants");
  EXPECT_EQ(findings[0].detail, "progress");
  EXPECT_EQ(findings[1].check, "progress");
}

TEST(Findings, are_read_from_their_names_in_older_runs) {
  const std::vector<Finding> findings =
      stored_findings(R"({"findings":["log-matching","progress: no leader"]})");
  ASSERT_EQ(findings.size(), 2u);
  EXPECT_EQ(findings[0].check, "invariants");
  EXPECT_EQ(findings[1].check, "progress");
  EXPECT_EQ(findings[1].detail, "no leader");
}

TEST(Judge, nothing_judged_is_unknown) {
  EXPECT_EQ(judge(History(), {}, {}, nullptr).validity, Validity::unknown);
}

TEST(Findings, the_same_failure_is_the_same_check_or_the_same_invariant) {
  const Finding election{"invariants", "election-safety"}, vote{"invariants", "one-vote"};
  const Finding stale{"linearizable", "stale read"}, lost{"linearizable", "lost write"};
  const auto is_same = [](const std::vector<Finding>& first, const std::vector<Finding>& other) {
    return shows_failure(other, failure_of(first).value());
  };
  EXPECT_FALSE(failure_of({}));
  EXPECT_TRUE(is_same({election, stale}, {lost})) << "what clients saw comes first";
  EXPECT_FALSE(is_same({election, stale}, {election}));
  EXPECT_TRUE(is_same({election, vote, {"progress"}}, {vote, election}));
  EXPECT_FALSE(is_same({election}, {vote}));
  EXPECT_FALSE(is_same({{"progress"}}, {{"convergence"}}));
}

}  // namespace
}  // namespace faultrig
