// In which order the events of another tool's file happened: indices, lines or times.
#include "checkers/history/foreign/order.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "checkers/history/any_history.hpp"

namespace faultrig {
namespace {

// "0 i 5 #2": process, first letter of the type, time or -, index.
std::string event_line(int process, const char* type, const char* time, int index = -1) {
  std::string text =
      fmt::format("{{:process {} :type {} :f :write :value {}", process, type, process);
  if (std::string_view(time) != "-") text += fmt::format(" :time {}", time);
  if (index >= 0) text += fmt::format(" :index {}", index);
  return text + "}\n";
}

std::string order_in(const AnyHistory& read) {
  std::vector<std::string> places(read.history.operations().size() * 2);
  for (const Operation& operation : read.history.operations()) {
    const auto put = [&](std::int64_t at, char what) {
      places.at(static_cast<std::size_t>(at)) = process_name(operation) + what;
    };
    put(operation.invoked_at, '(');
    if (operation.completed_at != Operation::never) put(operation.completed_at, ')');
  }
  std::string all;
  for (const std::string& place : places) all += place;
  return all;
}

std::string order_in(const std::string& text) { return order_in(read_any_history(text, "h")); }

TEST(ForeignOrder, operations_logged_at_their_end_go_by_their_times) {
  const std::string late = event_line(1, ":invoke", "2") + event_line(1, ":ok", "5") +
                           event_line(0, ":invoke", "1") + event_line(0, ":ok", "9000000000");
  const AnyHistory read = read_any_history(late, "h");
  EXPECT_EQ(order_in(read), "0(1(1)0)");
  EXPECT_TRUE(read.history.other_readings().empty()) << "the lines show nothing that overlaps";
  EXPECT_EQ(read.warnings.size(), 1U);
  // At one instant nobody knows what came first, not even for one client.
  EXPECT_EQ(order_in(event_line(1, ":invoke", "4") + event_line(1, ":ok", "5") +
                     event_line(0, ":invoke", "1") + event_line(0, ":ok", "4")),
            "0(1(0)1)");
}

TEST(ForeignOrder, lines_that_overlap_may_be_right_as_well) {
  const AnyHistory read =
      read_any_history(event_line(1, ":invoke", "20") + event_line(0, ":invoke", "10") +
                           event_line(1, ":ok", "21") + event_line(0, ":ok", "19"),
                       "h");
  EXPECT_EQ(order_in(read), "0(0)1(1)");
  ASSERT_EQ(read.history.other_readings().size(), 1U);
  const History other = read.history.other_readings()[0].read(read.history);
  EXPECT_LT(other.operations()[1].invoked_at, other.operations()[0].completed_at);
}

TEST(ForeignOrder, indices_go_before_times) {
  EXPECT_EQ(order_in(event_line(0, ":invoke", "9000000000", 0) + event_line(0, ":ok", "1", 1) +
                     event_line(1, ":invoke", "-1", 2)),
            "0(0)1(");
  EXPECT_EQ(order_in(event_line(1, ":invoke", "3", 2) + event_line(1, ":ok", "4", 3) +
                     event_line(0, ":invoke", "1", 0) + event_line(0, ":ok", "2", 1)),
            "0(0)1(1)")
      << "the lines are sorted by them";
  // Lines and times say one thing, and the indices another.
  EXPECT_THROW(order_in(event_line(1, ":invoke", "1", 2) + event_line(1, ":ok", "2", 3) +
                        event_line(0, ":invoke", "3", 0) + event_line(0, ":ok", "4", 1)),
               HistoryError);
}

TEST(ForeignOrder, minus_one_is_no_time) {
  const AnyHistory read =
      read_any_history(event_line(0, ":invoke", "-1", 0) + event_line(0, ":ok", "-1", 1), "h");
  EXPECT_FALSE(has_times(read.history.operations()[0]));
}

TEST(ForeignOrder, a_clock_that_goes_back_leaves_it_open) {
  const std::string first = event_line(0, ":invoke", "50") + event_line(0, ":ok", "40");
  const std::string second = event_line(1, ":invoke", "60") + event_line(1, ":ok", "70");
  const AnyHistory read = read_any_history(first + second, "h");
  ASSERT_EQ(read.history.other_readings().size(), 1U);
  EXPECT_TRUE(read.history.other_readings()[0].only_acquits);
  EXPECT_THROW(
      order_in(event_line(0, ":invoke", "9000000000") + event_line(0, ":ok", "1") + second),
      HistoryUnclear);
}

TEST(ForeignOrder, an_excerpt_begins_in_the_middle) {
  const AnyHistory read = read_any_history(
      "2\t:ok\t:read\t5\n1\t:invoke\t:write\t7\n1\t:ok\t:write\t7\n2\t:invoke\t:read\tnil\n", "h");
  std::vector<std::string> tales;
  for (const Operation& operation : read.history.operations()) {
    tales.push_back(process_name(operation) + ": " + describe(operation));
  }
  EXPECT_EQ(tales, (std::vector<std::string>{"before the excerpt: write 5", "2: read -> 5",
                                             "1: write 7", "2: read (unknown)"}));
}

}  // namespace
}  // namespace faultrig
