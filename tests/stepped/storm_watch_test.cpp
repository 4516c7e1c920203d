// What is without end is found, and honest work is not, however much of it there is.
#include <gtest/gtest.h>

#include <chrono>
#include <memory>
#include <optional>

#include "live/stepped/storm_watch.hpp"

namespace faultrig::live {
namespace {

using std::chrono::microseconds;
using std::chrono::milliseconds;

const std::vector<NodeName> three = {"n1", "n2", "n3"};

Input message_from(const std::string& src) {
  return MessageReceived{{src, "n1", Value::map({{"type", "again"}})}};
}

Effects messages(int count) {
  Effects effects;
  for (int i = 0; i < count; ++i) effects.send({"n1", "n2", Value::map({{"type", "again"}})});
  return effects;
}

// What is said of so many steps, one every `between`; and at which.
struct Found {
  std::string what;
  int step = 0;
};
Found steps(MessageStormDetector& watch, int count, NodeTime between, const Input& input,
            const Effects& effects, NodeTime start = {}) {
  for (int i = 0; i < count; ++i) {
    const std::string what = watch.check_step(start + i * between, input, effects);
    if (!what.empty()) return {what, i};
  }
  return {};
}

TEST(StormWatch, messages_that_call_forth_more_are_found) {
  MessageStormDetector to_itself(three, NodeTime(0));
  const Found found = steps(to_itself, 100'000, NodeTime(0), message_from("n1"), messages(1));
  EXPECT_NE(found.what.find("answers messages with messages without end"), found.what.npos);
  EXPECT_LT(found.step, 20'000);
}

TEST(StormWatch, writes_that_call_forth_writes_are_found) {
  MessageStormDetector watch(three, NodeTime(0));
  Effects write;
  write.persist({1, DiskWrite::Kind::append, "log", "x"});
  EXPECT_NE(steps(watch, 100'000, microseconds(10), Persisted{1}, write).what, "");
}

TEST(StormWatch, timers_of_no_length_are_found) {
  Effects timer;
  timer.set_timer(0, NodeTime(0));
  MessageStormDetector watch(three, NodeTime(0));
  const Found found = steps(watch, 100'000, NodeTime(0), TimerFired{0}, timer);
  EXPECT_NE(found.what.find("does it set timers of no length"), found.what.npos);
  MessageStormDetector short_ones(three, NodeTime(0));
  EXPECT_NE(steps(short_ones, 1'000'000, NodeTime(900), TimerFired{0}, timer).what, "");
}

TEST(StormWatch, work_that_clients_ask_for_has_no_limit) {
  MessageStormDetector watch(three, NodeTime(0));
  NodeTime now{};
  // 10,000 requests a second, each of which the nodes discuss with 30 messages.
  for (int i = 0; i < 50'000; ++i, now += microseconds(100)) {
    ASSERT_EQ(watch.check_step(now, message_from("c7"), messages(3)), "");
    ASSERT_EQ(steps(watch, 10, microseconds(10), message_from("n2"), messages(3), now).what, "");
  }
}

TEST(StormWatch, retries_by_timers_may_be_many) {
  MessageStormDetector watch(three, NodeTime(0));
  EXPECT_EQ(steps(watch, 100'000, milliseconds(1), TimerFired{0}, messages(1'000)).what, "");
}

TEST(StormWatch, a_node_that_begins_again_may_be_told_all_that_the_others_know) {
  MessageStormDetector other(three, NodeTime(0));
  ASSERT_EQ(steps(other, 20'000, milliseconds(1), message_from("c1"), messages(1)).what, "");
  std::optional<MessageStormDetector> late(std::in_place, three, NodeTime(0));
  EXPECT_EQ(steps(*late, 19'000, microseconds(100), message_from("n2"), messages(2)).what, "");
}

TEST(StormWatch, after_a_pause_a_node_may_be_handed_much_at_once) {
  MessageStormDetector::begin_run();
  MessageStormDetector watch(three, NodeTime(0));
  ASSERT_EQ(steps(watch, 2'000, milliseconds(1), message_from("c1"), messages(1)).what, "");
  EXPECT_EQ(steps(watch, 150'000, NodeTime(0), message_from("n2"), messages(1)).what, "");
}

TEST(StormWatch, where_all_nodes_begin_again_they_may_tell_each_other_all) {
  MessageStormDetector::begin_run();
  {
    MessageStormDetector before(three, NodeTime(0));
    ASSERT_EQ(steps(before, 20'000, milliseconds(1), message_from("c1"), messages(1)).what, "");
  }
  MessageStormDetector again(three, NodeTime(0));
  EXPECT_EQ(steps(again, 20'000, NodeTime(0), message_from("n2"), messages(2)).what, "");
}

TEST(StormWatch, the_next_run_begins_with_nothing) {
  const auto end_of_one = [] {
    MessageStormDetector::begin_run();
    MessageStormDetector watch(three, NodeTime(0));
    steps(watch, 1'000, milliseconds(1), message_from("c1"), messages(0));
    return steps(watch, 200'000, NodeTime(100), message_from("n2"), messages(2)).step;
  };
  const int first = end_of_one();
  EXPECT_GT(first, 0);
  EXPECT_EQ(end_of_one(), first);
}

}  // namespace
}  // namespace faultrig::live
