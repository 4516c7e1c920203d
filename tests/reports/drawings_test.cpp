#include <fmt/format.h>
#include <gtest/gtest.h>

#include <chrono>
#include <regex>

#include "reports/chart.hpp"
#include "reports/page/runs_page.hpp"
#include "tests/reports/run_support.hpp"

namespace faultrig {
namespace {

std::size_t times_in(const std::string& text, std::string_view part) {
  std::size_t times = 0;
  for (auto at = text.find(part); at != std::string::npos; at = text.find(part, at + 1)) ++times;
  return times;
}

struct Point {
  double x, y;
};

// Where the numbers of steps stand, in the order of the steps.
std::vector<Point> steps_in(const std::string& chart) {
  std::vector<Point> points;
  for (auto at = chart.find("<title>step "); at != std::string::npos;
       at = chart.find("<title>step ", at + 1)) {
    points.push_back({std::stod(chart.substr(chart.find("cx='", at) + 4)),
                      std::stod(chart.substr(chart.find("cy='", at) + 4))});
  }
  return points;
}

// Two that overlap, so that neither leaves room for a long name behind it or before it.
TEST(CloseUpChart, NamesStayOffTheBarsAndWithinTheDrawing) {
  std::vector<Operation> operations = {make_operation(1, "txn", 1, 1, Outcome::fail, 1, 3, "n1"),
                                       make_operation(2, "txn", 1, 1, Outcome::ok, 2, 4, "n2")};
  number_events(operations);
  const std::string chart =
      close_up_chart(operations, -1, nullptr,
                     {{operations[0].invoked_at, "T1: ..., read key 1, append 7 to key 1 (failed)"},
                      {operations[1].invoked_at, "T2: ..., append 8 to key 1, append 9 to key 2"}});
  const std::regex row(
      "<rect x='([0-9.]+)' y='[0-9.]+' width='([0-9.]+)' height='17'[\\s\\S]*?"
      "<text x='([0-9.]+)' y='[0-9.]+' class='value( end)?'>(T[^<]*)<");
  int rows = 0;
  for (std::sregex_iterator at(chart.begin(), chart.end(), row), end; at != end; ++at, ++rows) {
    const double bar = std::stod((*at)[1]), bar_end = bar + std::stod((*at)[2]);
    const double x = std::stod((*at)[3]);
    const double length = 7.2 * (static_cast<double>((*at)[5].length()) - 2);  // "…" has 3 bytes
    const double from = (*at)[4].matched ? x - length : x, to = from + length;
    EXPECT_TRUE(to < bar || from > bar_end || (from > bar && to < bar_end)) << (*at)[0];
    EXPECT_GT(from, 80) << (*at)[0];
    EXPECT_LT(to, 620) << (*at)[0];
  }
  EXPECT_EQ(rows, 2) << chart;
}

TEST(ClockStrip, SaysInFewLettersHowFarClocksWereOff) {
  RunRecord record;
  record.clocks = {{at_seconds(1), {{"n1", std::chrono::nanoseconds(476'900)}}},
                   {at_seconds(2), {{"n1", -std::chrono::nanoseconds(12'345'000)}}}};
  const ClockStrip strip = clock_strip(
      record, [](Time) { return 0.0; }, 0, 10);
  EXPECT_EQ(strip.ahead, "0.48 ms");
  EXPECT_EQ(strip.behind, "12.3 ms");
}

TEST(LostChart, StepsAtTheEndStandSideBySideBeforeTheWords) {
  std::vector<Operation> operations = {
      make_operation(1, "add", 1, 1, Outcome::ok, 0, 0.1, "n1"),
      make_operation(1, "add", 2, 2, Outcome::ok, 9.97, 9.98, "n1"),
      make_operation(2, "read", {}, Value::list({Value(1), Value(2)}), Outcome::ok, 9.98, 9.99,
                     "n1"),
      make_operation(3, "read", {}, Value::list({Value(1)}), Outcome::ok, 9.99, 10, "n1")};
  number_events(operations);
  const std::string chart = lost_chart(operations, nullptr,
                                       {{operations[1].invoked_at, 1},
                                        {operations[2].invoked_at, 2},
                                        {operations[3].invoked_at, 3}});
  const std::size_t words = chart.find(">1 lost<");
  ASSERT_NE(words, std::string::npos) << chart;
  const double words_from = std::stod(chart.substr(chart.rfind("x='", words) + 3));
  const std::vector<Point> steps = steps_in(chart);
  ASSERT_EQ(steps.size(), 3U);
  EXPECT_GE(steps[1].x - steps[0].x, 15);
  EXPECT_GE(steps[2].x - steps[1].x, 15);
  EXPECT_LT(steps[2].x + 7.5, words_from);
}

TEST(LostChart, SaysWhoAcknowledgedWhatIsLost) {
  std::vector<Operation> operations;
  for (int i = 0; i < 40; ++i) {
    operations.push_back(
        make_operation(i % 4, "add", i, i, Outcome::ok, i, i + 0.1, i < 20 ? "n1" : "n2"));
  }
  Value::List rest;
  for (int i = 0; i < 40; ++i) {
    if (i != 3 && i != 9) rest.emplace_back(i);
  }
  operations.push_back(make_operation(9, "read", {}, Value::list({}), Outcome::ok, 0, 0.1, "n3"));
  operations.push_back(make_operation(9, "read", {}, Value(rest), Outcome::ok, 50, 50.1, "n3"));
  number_events(operations);
  const std::string chart = lost_chart(operations, nullptr);
  EXPECT_EQ(times_in(chart, "class='gone'"), 2u);
  EXPECT_NE(chart.find(">2 lost<"), std::string::npos);
  const std::int64_t read = operations.back().invoked_at;
  const std::string told = lost_chart(operations, nullptr, {{read, 7}});
  EXPECT_NE(told.find(fmt::format("data-op='{}'><title>step 7<", read)), std::string::npos) << told;
  operations.pop_back();
  operations.erase(operations.begin());
  EXPECT_EQ(lost_chart(operations, nullptr), "") << "nobody looked";
}

TEST(TotalsChart, NamesTheFirstWrongTotalBelowThePlot) {
  const auto balances = [](int total) {
    return Value::map({{"0", Value(40)}, {"1", Value(total - 40)}});
  };
  std::vector<Operation> operations;
  for (int i = 0; i < 30; ++i) {
    const int total = i == 4 ? 99 : i == 9 ? 95 : 100;
    operations.push_back(
        make_operation(i % 3, "read", {}, balances(total), Outcome::ok, i, i + 0.1, "n1"));
  }
  const std::string chart = totals_chart(operations, 100, nullptr);
  const std::size_t words = chart.find("a wrong total, the first 99 at 4.000 s");
  ASSERT_NE(words, std::string::npos) << chart;
  const std::size_t y = chart.rfind("y='", words);
  EXPECT_GT(std::stod(chart.substr(y + 3)), 160) << "no mark is that low";
  EXPECT_EQ(times_in(chart, "class='wrong'"), 2u) << "two reads, and nothing that looks like one";
}

// Where the steps stand in a chart of reads, each of which is one.
std::vector<Point> steps_of(std::vector<Operation> reads) {
  StepNumbers numbers;
  for (std::size_t i = 0; i < reads.size(); ++i) {
    reads[i].invoked_at = static_cast<std::int64_t>(i);
    numbers.emplace(reads[i].invoked_at, i + 1);
  }
  return steps_in(totals_chart(reads, 100, nullptr, numbers));
}

Operation read_of(int total, double at) {
  return make_operation(1, "read", {}, Value::map({{"0", Value(total)}}), Outcome::ok, at, at,
                        "n1");
}

TEST(TotalsChart, MovesOnlyStepsThatWouldHideEachOther) {
  const std::vector<Point> steps =
      steps_of({read_of(100, 5), read_of(50, 5), read_of(100, 10), read_of(100, 10)});
  ASSERT_EQ(steps.size(), 4U);
  EXPECT_EQ(steps[0].x, steps[1].x) << "one is far below the other";
  EXPECT_GE(steps[3].x - steps[2].x, 15);
  EXPECT_LE(steps[3].x + 7.5, 620) << "it is on the sheet";
}

TEST(TotalsChart, KeepsAnyNumberOfStepsOnTheSheet) {
  std::vector<Operation> reads(100, read_of(100, 10));
  reads.front() = read_of(99, 10);
  const std::vector<Point> steps = steps_of(reads);
  ASSERT_EQ(steps.size(), 100U);
  for (const Point& step : steps) {
    EXPECT_GE(step.x, 62);
    EXPECT_LE(step.x + 7.5, 620);
  }
}

TEST(VersionsChart, ShowsWhoEndedWithWhat) {
  std::vector<Operation> operations = {
      make_operation(1, "write", 5, 5, Outcome::ok, 1, 1.1, "n1"),
      make_operation(2, "write", 6, 6, Outcome::ok, 1, 1.2, "n2"),
      make_operation(3, "read", "final", 5, Outcome::ok, 9, 9.1, "n1"),
      make_operation(4, "read", "final", 6, Outcome::ok, 9, 9.2, "n2"),
      make_operation(5, "read", "final", 5, Outcome::ok, 9, 9.3, "n3")};
  const std::string chart = versions_chart(operations);
  EXPECT_NE(chart.find("n1 and n3 show 5"), std::string::npos);
  EXPECT_NE(chart.find("n2 shows 6"), std::string::npos);
  EXPECT_NE(chart.find("write 6"), std::string::npos);
  operations.erase(operations.begin() + 3);
  EXPECT_EQ(versions_chart(operations), "") << "one version is no quarrel";
}

RunSummary summary(const char* folder, const char* state, const char* headline) {
  RunSummary run;
  run.folder = folder;
  run.state = state;
  run.headline = headline;
  run.target = "raft_kv";
  run.plan = {{"run.clients", "10"}, {"run.name", folder}};
  return run;
}

TEST(RunsPage, SearchesAndFilters) {
  const std::vector<RunSummary> runs = {summary("0002-a", "invalid", "A stale read: key 4"),
                                        summary("0001-b", "valid", "")};
  EXPECT_EQ(times_in(runs_page(runs, {}, "runs"), "<a href='/run/"), 2u);
  EXPECT_EQ(times_in(runs_page(runs, {"STALE key", "", "", 0}, "runs"), "<a href='/run/"), 1u);
  EXPECT_EQ(times_in(runs_page(runs, {"stale 5", "", "", 0}, "runs"), "<a href='/run/"), 0u);
  EXPECT_EQ(times_in(runs_page(runs, {"", "valid", "", 0}, "runs"), "<a href='/run/"), 1u);
}

TEST(RunsPage, WhatARunSaysIsOnlyText) {
  const char* hostile = "<script>alert(1)</script>'\"";
  const std::vector<RunSummary> runs = {summary(hostile, hostile, hostile)};
  for (const std::string& page :
       {runs_page(runs, {hostile, "", "", 0}, hostile), comparison_page(runs[0], runs[0]),
        message_page(hostile, hostile)}) {
    EXPECT_EQ(page.find("<script"), std::string::npos);
    EXPECT_EQ(page.find("'\""), std::string::npos);
  }
}

TEST(RunsPage, ComparesWhatDiffersFirst) {
  const std::string page =
      comparison_page(summary("0002-a", "invalid", "x"), summary("0001-b", "valid", "x"));
  EXPECT_LT(page.find("plan run.name"), page.find("plan run.clients"));
  EXPECT_EQ(times_in(page, "class='differs'"), 2u);
}

}  // namespace
}  // namespace faultrig
