#include "runner/hints/sightings.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace faultrig {
namespace {

using std::chrono::milliseconds;

FaultRecord pause_from(int from_ms, int to_ms) {
  FaultRecord fault;
  fault.family = "pause";
  fault.started = milliseconds(from_ms);
  fault.ended = milliseconds(to_ms);
  return fault;
}

// A node leads, then another.
RunNotes change_at(int at_ms) {
  CoverageRecorder taker;
  taker.on_trace(milliseconds(1), 0, TraceEffect{"leads", Value::map({{"term", 1}})});
  taker.on_trace(milliseconds(at_ms), 1, TraceEffect{"leads", Value::map({{"term", 2}})});
  return taker.take();
}

bool has(const std::vector<CoverageGap>& never, const std::string& what) {
  return std::ranges::find(never, what, &CoverageGap::what) != never.end();
}

TEST(Sightings, what_never_met_is_told_with_what_brings_it_about) {
  EventCoverage sightings("leads", {});
  sightings.add(change_at(50), {pause_from(100, 200)}, {});
  const std::vector<CoverageGap> never = sightings.coverage_gaps(9);
  EXPECT_TRUE(has(never, "a leader change while a node was paused"));
  EXPECT_EQ(std::ranges::find(never, "a leader change while a node was paused", &CoverageGap::what)
                ->reached_by,
            "--faults pause");
  sightings.add(change_at(150), {pause_from(100, 200)}, {});
  EXPECT_FALSE(has(sightings.coverage_gaps(9), "a leader change while a node was paused"));
}

TEST(Sightings, what_a_node_says_when_it_starts_takes_a_kill_as_well) {
  CoverageRecorder taker;
  taker.on_life(milliseconds(0), 0, true);
  taker.on_trace(milliseconds(1), 0, TraceEffect{"recovers", Value::map({})});
  taker.on_trace(milliseconds(90), 0, TraceEffect{"leads", Value::map({})});
  EventCoverage sightings("", {});
  sightings.add(taker.take(), {pause_from(100, 200)}, {});
  const std::vector<CoverageGap> expected = {
      {"a node starts while a node was paused", "--faults kill,pause"},
      {"`leads` while a node was paused", "--faults pause"},
      {"`recovers` while a node was paused", "--faults kill,pause"}};
  EXPECT_EQ(sightings.coverage_gaps(9), expected);
}

TEST(Sightings, a_client_that_waits_is_a_circumstance) {
  EventCoverage sightings("leads", {});
  sightings.add(change_at(50), {}, {{milliseconds(100), milliseconds(300)}});
  EXPECT_TRUE(has(sightings.coverage_gaps(9), "a leader change while a client waited"));
  sightings.add(change_at(150), {}, {{milliseconds(100), milliseconds(300)}});
  EXPECT_FALSE(has(sightings.coverage_gaps(9), "a leader change while a client waited"));
}

TEST(Sightings, a_circumstance_that_never_was_is_not_told) {
  EventCoverage sightings("leads", {});
  sightings.add(change_at(50), {}, {});
  EXPECT_TRUE(sightings.coverage_gaps(9).empty());
}

TEST(Sightings, events_that_rules_speak_of_come_first) {
  EventCoverage sightings("leads", {"voted"});
  CoverageRecorder nothing;
  sightings.add(nothing.take(), {}, {});
  const std::vector<CoverageGap> never = sightings.coverage_gaps(9);
  EXPECT_TRUE(has(never, "`voted`"));
  EXPECT_TRUE(has(never, "a leader change"));
  EXPECT_EQ(sightings.coverage_gaps(1).size(), 1u);
}

TEST(Sightings, what_is_said_all_the_time_is_never_called_unseen) {
  EventCoverage sightings("", {});
  CoverageRecorder taker;
  for (int i = 0; i < 2'000; ++i) {
    taker.on_trace(milliseconds(i), 0, TraceEffect{"append", Value::map({})});
  }
  sightings.add(taker.take(), {pause_from(1'500, 1'600)}, {});
  EXPECT_TRUE(sightings.coverage_gaps(9).empty());
}

}  // namespace
}  // namespace faultrig
