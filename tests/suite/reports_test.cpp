// What others read of a suite.
#include <gtest/gtest.h>

#include <algorithm>

#include "checkers/history/json.hpp"
#include "reports/suite/changes.hpp"
#include "reports/suite/ci_formats.hpp"
#include "reports/suite/html.hpp"

namespace faultrig {
namespace {

CellResult reported_cell(const std::string& id, CellStatus standing, const std::string& reason) {
  CellResult cell;
  cell.id = id;
  cell.target = "raft_kv";
  cell.workload = "register";
  cell.status = standing;
  cell.reason = reason;
  if (!is_passing_status(standing)) cell.story = "INVALID\n" + reason + "\n";
  if (standing == CellStatus::anomaly) cell.fingerprint = "raft_kv register: " + reason;
  return cell;
}

SuiteResults reported_suite() {
  SuiteResults results;
  results.suite = "nightly";
  results.exit_code = 1;
  results.cells = {reported_cell("a/seed=1", CellStatus::passed, ""),
                   reported_cell("a/seed=2", CellStatus::anomaly, "a <b> & \"c\" \x1b[31m % #"),
                   reported_cell("a/seed=3", CellStatus::unknown, "spent"),
                   reported_cell("a/seed=4", CellStatus::quarantined, "known"),
                   reported_cell("a/seed=5", CellStatus::not_run, "the budget ended")};
  return results;
}

std::size_t count_in_text(const std::string& text, const std::string& part) {
  std::size_t count = 0;
  for (std::size_t at = text.find(part); at != std::string::npos; at = text.find(part, at + 1)) {
    ++count;
  }
  return count;
}

TEST(SuiteJunit, has_a_case_a_cell_with_the_story_in_its_body) {
  const std::string text = suite_junit(reported_suite(), "suites/latest");
  EXPECT_NE(text.find("tests=\"5\" failures=\"1\" errors=\"1\" skipped=\"2\""), std::string::npos)
      << text;
  EXPECT_EQ(count_in_text(text, "<testcase "), 5u);
  EXPECT_EQ(count_in_text(text, "</testcase>"), 5u);
  EXPECT_NE(text.find(">a &lt;b&gt; &amp; &quot;c&quot;"), std::string::npos);
  EXPECT_EQ(text.find('\x1b'), std::string::npos) << "XML forbids it";
}

TEST(SuiteJunit, what_the_gate_lets_pass_is_no_error) {
  SuiteResults results = reported_suite();
  results.gate.unknown_passes = true;
  EXPECT_NE(suite_junit(results, "suites/latest").find("errors=\"0\" skipped=\"3\""),
            std::string::npos);
}

TEST(SuiteReports, fail_a_cell_that_did_not_run_if_the_gate_does) {
  SuiteResults results = reported_suite();
  results.gate.not_run_passes = false;
  EXPECT_EQ(count_in_text(suite_junit(results, "suites/latest"), R"(errors="2" skipped="1")"), 1U);
  EXPECT_EQ(count_in_text(suite_tap(results), "not ok 5 - a/seed=5\n"), 1U);
}

TEST(SuiteMarkdown, leaves_out_stories_before_it_grows_too_long) {
  SuiteResults results = reported_suite();
  for (int i = 0; i < 500; ++i) {
    CellResult cell = reported_cell("b/seed=" + std::to_string(i), CellStatus::anomaly,
                                    "kind " + std::to_string(i));
    cell.story = std::string(10'000, 'x') + "```";
    results.cells.push_back(std::move(cell));
  }
  for (const std::size_t longest : {1'000u, 20'000u, 900'000u}) {
    const std::string text = suite_markdown(results, nullptr, longest);
    EXPECT_LE(text.size(), longest);
    EXPECT_NE(text.find("See suite.json for the rest"), std::string::npos);
    EXPECT_EQ(count_in_text(text, "<details>"), count_in_text(text, "</details>"));
  }
}

TEST(GithubAnnotations, are_five_at_most_and_one_line_each) {
  SuiteResults results = reported_suite();
  for (int i = 0; i < 9; ++i) {
    results.cells.push_back(reported_cell("c/seed=" + std::to_string(i), CellStatus::anomaly,
                                          "two\nlines: " + std::to_string(i)));
  }
  const std::string text = github_annotations(results);
  EXPECT_EQ(std::count(text.begin(), text.end(), '\n'), 5);
  EXPECT_EQ(count_in_text(text, "::error title="), 5u);
}

TEST(GithubAnnotations, of_what_the_gate_forgives_are_no_errors) {
  SuiteResults results;
  results.cells = {reported_cell("a/seed=1", CellStatus::unknown, "n1 was silent")};
  EXPECT_TRUE(github_annotations(results).starts_with("::error title="));
  results.gate.unknown_passes = true;
  EXPECT_TRUE(github_annotations(results).starts_with("::notice title="));
}

TEST(SuiteTap, tells_forgiven_cells_apart) {
  const std::string text = suite_tap(reported_suite());
  EXPECT_TRUE(text.starts_with("TAP version 14\n1..5\nok 1 - a/seed=1\nnot ok 2 - a/seed=2\n"));
  EXPECT_NE(text.find("not ok 4 - a/seed=4 # TODO known\n"), std::string::npos);
  EXPECT_NE(text.find("ok 5 - a/seed=5 # SKIP the budget ended\n"), std::string::npos);
}

TEST(SuiteBadge, is_what_shields_io_reads) {
  const Value badge = parse_json(suite_badge(reported_suite()));
  EXPECT_EQ(badge.integer_or("schemaVersion", 0), 1);
  EXPECT_EQ(badge.string_or("color", ""), "red");
}

TEST(SuitePage, shows_every_cell_and_runs_nothing_that_was_reported) {
  const std::string text = suite_html(reported_suite(), nullptr);
  EXPECT_EQ(count_in_text(text, "<a class="), 5u);
  EXPECT_EQ(text.find("a <b>"), std::string::npos);
  EXPECT_EQ(count_in_text(text, "<script"), 1u) << "only our own";
}

TEST(SuiteProblems, are_one_where_only_figures_differ) {
  SuiteResults results;
  for (const char* reason : {"n1 was silent after 1.517 s", "n1 was silent after 12 s",
                             "n2 was silent after 1.517 s", "n1 was silent after 3."}) {
    results.cells.push_back(reported_cell("a", CellStatus::unknown, reason));
  }
  const std::vector<SuiteProblem> problems = problems_of(results);
  ASSERT_EQ(problems.size(), 3u);
  EXPECT_EQ(problems.at(0).name, "raft_kv: n1 was silent after ... s");
  EXPECT_EQ(problems.at(0).cells.size(), 2u);
}

TEST(SuiteProblems, of_cells_in_quarantine_are_neither_unknown_nor_errors) {
  SuiteResults results;
  results.cells = {reported_cell("a/seed=1", CellStatus::quarantined, "known"),
                   reported_cell("a/seed=2", CellStatus::quarantined, "known")};
  ASSERT_EQ(problems_of(results).size(), 1u);
  EXPECT_EQ(problems_of(results).front().status, CellStatus::quarantined);
  EXPECT_TRUE(github_annotations(results).starts_with("::notice title="));
  EXPECT_EQ(suite_markdown(results, nullptr, 10'000).find("unknown"), std::string::npos);
}

TEST(SuiteCounts, are_words_in_the_plural) {
  SuiteResults results;
  results.cells.assign(2, reported_cell("a", CellStatus::missing_anomaly, "valid"));
  EXPECT_EQ(describe_cell_counts(results), "2 without the expected anomaly");
  results.cells.assign(2, reported_cell("a", CellStatus::anomaly, "stale read"));
  results.cells.push_back(reported_cell("a", CellStatus::missing_anomaly, "valid"));
  EXPECT_EQ(describe_cell_counts(results), "2 invalid, 1 without the expected anomaly");
}

TEST(SuiteChanges, tell_what_is_new_by_cell_and_by_problem) {
  const SuiteResults before = reported_suite();
  SuiteResults after = before;
  after.cells.at(0) = reported_cell("a/seed=1", CellStatus::anomaly, "lost write");
  after.cells.at(2) = reported_cell("a/seed=3", CellStatus::passed, "");
  after.cells.push_back(reported_cell("a/seed=6", CellStatus::passed, ""));
  const SuiteChanges changes = changes_between(before, after);
  ASSERT_EQ(changes.worse.size(), 1u);
  EXPECT_EQ(changes.worse.at(0).after->id, "a/seed=1");
  EXPECT_EQ(changes.better.size(), 1u);
  EXPECT_EQ(changes.new_problems, std::vector<std::string>{"raft_kv register: lost write"});
  EXPECT_EQ(changes.gone_problems, std::vector<std::string>{"raft_kv: spent"});
  EXPECT_EQ(changes.same, 2u) << "what was not run says nothing";
  EXPECT_EQ(changes.added, 1u);
  EXPECT_TRUE(changes_between(before, before).worse.empty());
}

TEST(SuiteChanges, have_a_new_anomaly_where_none_was_known) {
  const auto is_new = [](const CellResult& before, const CellResult& after) {
    SuiteResults old_results, new_results;
    old_results.cells = {before};
    new_results.cells = {after};
    return has_new_anomaly(changes_between(old_results, new_results));
  };
  const CellResult anomaly = reported_cell("a", CellStatus::anomaly, "stale read");
  CellResult in_quarantine = anomaly;
  in_quarantine.status = CellStatus::quarantined;
  for (const CellStatus standing :
       {CellStatus::passed, CellStatus::unknown, CellStatus::environment, CellStatus::crashed,
        CellStatus::not_run}) {
    EXPECT_TRUE(is_new(reported_cell("a", standing, "before"), anomaly)) << to_string(standing);
  }
  EXPECT_TRUE(is_new(reported_cell("a", CellStatus::anomaly, "lost write"), anomaly));
  EXPECT_FALSE(is_new(anomaly, anomaly));
  EXPECT_FALSE(is_new(in_quarantine, anomaly));
  EXPECT_FALSE(is_new(anomaly, reported_cell("a", CellStatus::unknown, "spent")));
}

}  // namespace
}  // namespace faultrig
