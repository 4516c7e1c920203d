#include "campaign/search/behaviour.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <string>

namespace faultrig {
namespace {

using std::chrono::milliseconds;

struct Line {
  int at_ms;
  std::size_t node;
  std::string event;
  std::int64_t term;
};

RunNotes notes_of(const std::vector<Line>& lines) {
  CoverageRecorder taker;
  for (const Line& line : lines) {
    taker.on_trace(milliseconds(line.at_ms), line.node,
                   TraceEffect{line.event, Value::map({{"term", line.term}})});
  }
  return taker.take();
}

std::set<std::uint32_t> features_of(const std::vector<Line>& lines,
                                    const std::vector<FaultRecord>& faults = {}) {
  std::set<std::uint32_t> all;
  for (const Feature& feature : coverage_features(notes_of(lines), faults)) all.insert(feature);
  return all;
}

TEST(Behaviour, times_and_values_do_not_count) {
  EXPECT_EQ(features_of({{10, 0, "candidate", 1}, {12, 0, "leader", 1}, {30, 1, "candidate", 2}}),
            features_of({{50, 0, "candidate", 4}, {99, 0, "leader", 4}, {100, 1, "candidate", 9}}));
}

TEST(Behaviour, another_order_is_another_behaviour) {
  const auto usual = features_of({{10, 0, "candidate", 1}, {12, 0, "leader", 1}});
  const auto odd = features_of({{10, 0, "leader", 1}, {12, 0, "candidate", 1}});
  EXPECT_FALSE(std::ranges::includes(usual, odd));
}

TEST(Behaviour, two_that_say_the_same_number_are_something_new) {
  const auto apart = features_of({{10, 0, "candidate", 1}, {12, 1, "candidate", 2}});
  const auto together = features_of({{10, 0, "candidate", 2}, {12, 1, "candidate", 2}});
  EXPECT_FALSE(std::ranges::includes(apart, together));
}

TEST(Behaviour, what_happens_under_a_fault_is_something_new) {
  FaultRecord fault;
  fault.family = "pause";
  fault.started = milliseconds(5);
  const std::vector<Line> lines = {{10, 0, "leader", 1}};
  EXPECT_GT(features_of(lines, {fault}).size(), features_of(lines).size());
  fault.ended = milliseconds(8);
  EXPECT_EQ(features_of(lines, {fault}), features_of(lines));
}

TEST(Behaviour, what_is_said_all_the_time_counts_for_nothing) {
  std::vector<Line> lines = {{1, 0, "leader", 1}};
  for (int i = 0; i < 1'000; ++i) lines.push_back({2, 0, "append", i});
  EXPECT_EQ(features_of(lines), features_of({{1, 0, "leader", 1}}));
}

TEST(Behaviour, messages_and_refusals_are_enough) {
  CoverageRecorder taker;
  taker.on_message(milliseconds(1), 0, 1, Value::map({{"type", "vote"}, {"term", 3}}));
  taker.on_message(milliseconds(2), 0, 1, Value());  // a form of the nodes' own
  taker.on_message(milliseconds(2), 0, 1, Value::map({{"type", 7}}));
  taker.on_answer(milliseconds(3), 1, Value::map({{"type", "error"}, {"code", 11}}));
  const RunNotes notes = taker.take();
  EXPECT_EQ(notes.names, (std::vector<std::string>{"message vote", "error 11"}));
  EXPECT_FALSE(coverage_features(notes, {}).empty());
}

TEST(Behaviour, a_program_that_invents_names_without_end_is_noted_all_the_same) {
  CoverageRecorder taker;
  for (int i = 0; i < 5'000; ++i) {
    taker.on_message(milliseconds(i), 0, 0, Value::map({{"type", "odd-" + std::to_string(i)}}));
  }
  const RunNotes notes = taker.take();
  EXPECT_EQ(notes.names.size(), 200u);
  EXPECT_EQ(notes.times.back(), 4'801u);
}

}  // namespace
}  // namespace faultrig
