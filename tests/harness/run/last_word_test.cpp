#include "harness/run/final_reads.hpp"

#include <gtest/gtest.h>

namespace faultrig {
namespace {

using std::chrono::seconds;

struct Clients {
  // A read that takes no time.
  void read(int second, ProcessId process, const std::string& node, const Value& answer,
            const Value& input = Value()) {
    Event event{0, seconds(second), process, EventType::invoke, "read", {}, input, {}, node};
    last.see(event);
    event.type = EventType::ok;
    event.value = answer;
    last.see(event);
  }
  LastWord last;
};

TEST(LastWord, SaysHowLongNobodyHadSaidAnythingNew) {
  Clients clients;
  for (int second = 1; second <= 9; ++second) {
    clients.read(second, 0, "n1", Value(7));
    clients.read(second, 1, "n2", Value(second < 4 ? second : 7));
  }
  EXPECT_FALSE(clients.last.record());
  clients.read(10, 0, "n1", Value(7), Value("final"));
  clients.read(12, 1, "n2", Value(8), Value("final"));
  ASSERT_TRUE(clients.last.record());
  EXPECT_EQ(clients.last.record()->begun, seconds(10));
  EXPECT_EQ(clients.last.record()->unchanged, seconds(6));
}

TEST(LastWord, WhoDidNotLookKnowsOfNoRest) {
  Clients clients;
  clients.read(3, 0, "n1", Value(7), Value::map({{"from", 0}, {"final", true}}));
  ASSERT_TRUE(clients.last.record());
  EXPECT_EQ(clients.last.record()->begun, seconds(3));
  EXPECT_EQ(clients.last.record()->unchanged, seconds(0));
}

}  // namespace
}  // namespace faultrig
