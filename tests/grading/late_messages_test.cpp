// Which messages a failure's explanation calls late.
#include "campaign/grade/late_messages.hpp"

#include <gtest/gtest.h>

#include <chrono>

#include "checkers/history/json.hpp"
#include "tests/expected_text.hpp"

namespace faultrig {
namespace {

TEST(LateMessages, are_those_between_nodes_that_newer_ones_overtook) {
  MessageLog log(Time::max());
  const auto deliver = [&](const char* from, const char* to, int sent_ms, int arrived_ms) {
    const Value body = parse_json(R"({"type": "append", "msg_id": 7, "value": {"Term": 2}})");
    const Time sent = Time{} + std::chrono::milliseconds(sent_ms);
    log.arrived(log.sent({from, to, sent, {}, false, {from, to, body}}),
                Time{} + std::chrono::milliseconds(arrived_ms));
  };
  deliver("n1", "n3", 0, 900);  // slow, but in order
  deliver("c1", "n2", 0, 900);
  deliver("n1", "n2", 100, 800);
  deliver("n1", "n2", 110, 810);  // says the same
  deliver("n3", "n2", 490, 520);  // overtaken by very little
  deliver("n3", "n2", 500, 510);
  EXPECT_TEXT(late_messages(log));
}

}  // namespace
}  // namespace faultrig
