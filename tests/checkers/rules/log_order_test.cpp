// Rules over live logs: the verdict does not depend on the order in which logs are read, and what
// was not checked is reported.
#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "checkers/rules/rule_checker.hpp"
#include "tests/expected_text.hpp"

namespace faultrig {
namespace {

using Events = std::vector<NodeEvent>;

constexpr Duration log_slack = std::chrono::milliseconds(2);
constexpr Time end_of_logs = std::chrono::milliseconds(40);

NodeEvent logged(int ms, const std::string& node, const std::string& name, Value::Map fields) {
  return {node, name, Value(std::move(fields)), std::chrono::milliseconds(ms)};
}

// "valid", "invalid", or why it is unknown.
std::string live_verdict(const std::string& rule, const Events& events, const char* gap = nullptr) {
  RuleJudge judge({read_rule(rule)}, {3, false, log_slack});
  for (const NodeEvent& event : events) judge.take(event);
  if (gap != nullptr) judge.note_gap(gap);
  judge.note_healed(end_of_logs / 4);
  judge.finish(end_of_logs);
  if (!judge.broken().empty()) return "invalid";
  return judge.unchecked_rules().empty() ? "valid" : judge.unchecked_rules().front();
}

// One log after the other. `is_complete`: every event has all fields.
Events random_logs(std::mt19937& rng, bool is_complete) {
  Events events;
  for (const char* node : {"n1", "n2", "n3"}) {
    int ms = 0;
    for (auto count = rng() % 4; count > 0; --count) {
      ms += static_cast<int>(rng() % 6);
      Value::Map fields = {{"x", rng() % 6}, {"y", rng() % 2}};
      if (!is_complete && rng() % 20 == 0)
        fields.erase(fields.begin() + static_cast<int>(rng() % 2));
      events.push_back(logged(ms, node, rng() % 2 == 0 ? "a" : "b", std::move(fields)));
    }
  }
  return events;
}

Events interleaved(const Events& logs, std::mt19937& rng) {
  Events turns = logs, left = logs, result;
  std::ranges::shuffle(turns, rng);
  for (const NodeEvent& turn : turns) {
    const auto next = std::ranges::find(left, turn.node, &NodeEvent::node);
    result.push_back(*next);
    left.erase(next);
  }
  return result;
}

TEST(LogOrder, every_interleaving_has_the_same_verdict) {
  std::mt19937 rng(1);
  for (const char* rule :
       {"a: never", "a: one x per y", "a: one node per x", "a or b: x grows", "a: x grows per y",
        "a: x never falls", "a: x never falls per node", "a: after b with the same y",
        "a: after b by a majority", "a: after b by half of the others with the same y",
        "a: then b within 3ms", "a: then b within 3ms with the same y", "a: then a within 3ms",
        "a: then b within 1ms of healing", "a: x reaches x of b with a lower y",
        "a: x never passes x of b per y"}) {
    int invalid = 0;
    for (int round = 0; round < 150; ++round) {
      const Events logs = random_logs(rng, false);
      const char* const gap = round % 5 == 0 ? "n2" : nullptr;
      const auto verdict = [&](const Events& events) {
        return live_verdict(rule, events, gap).substr(0, 5);  // an unknown one begins with "rule "
      };
      const std::string expected = verdict(logs);
      invalid += expected == "inval" ? 1 : 0;
      for (int order = 0; order < 8; ++order) {
        ASSERT_EQ(verdict(interleaved(logs, rng)), expected) << rule << ", round " << round;
      }
    }
    EXPECT_GT(invalid, 0) << rule;
    EXPECT_LT(invalid, 150) << rule;
  }
}

// The reference looks at all pairs of events.
TEST(LogOrder, deadlines_and_growth_agree_with_their_definitions) {
  std::mt19937 rng(2);
  for (int round = 0; round < 1'000; ++round) {
    const Events logs = random_logs(rng, true);
    bool is_overdue = false, has_answers = false, falls = false;
    for (const NodeEvent& one : logs) {
      has_answers = has_answers || one.name == "b";
      if (one.name != "a") continue;
      bool is_answered = false;
      for (const NodeEvent& other : logs) {
        if (&other == &one || *other.fields.find("y") != *one.fields.find("y")) continue;
        const bool is_own = other.node == one.node;
        if (other.name == "a") {
          const auto order = *other.fields.find("x") <=> *one.fields.find("x");
          falls = falls || order == 0 || (is_own && &other > &one && order < 0);
        } else if (is_own ? &other > &one : other.at >= one.at - log_slack) {
          is_answered =
              is_answered || other.at - one.at <= std::chrono::milliseconds(3) + log_slack;
        }
      }
      is_overdue = is_overdue || !is_answered;
    }
    const Events heard = interleaved(logs, rng);
    ASSERT_EQ(live_verdict("a: then b within 3ms with the same y", heard) == "invalid",
              is_overdue && has_answers);
    ASSERT_EQ(live_verdict("a: x grows per y", heard) == "invalid", falls);
  }
}

TEST(SkippedEvents, make_a_rule_unknown_and_are_named) {
  const NodeEvent good = logged(1, "n1", "led", {{"term", 1}});
  EXPECT_TEXT(live_verdict("led: one node per term", {good, logged(2, "n2", "led", {{"trm", 1}})}));
  EXPECT_NE(live_verdict("led: term grows", {good, logged(2, "n1", "led", {{"term", "none"}})})
                .find("has none as `term`, which is not a number"),
            std::string::npos);
}

TEST(SkippedEvents, include_no_number_that_is_logged_as_text) {
  const NodeEvent number = logged(1, "n1", "led", {{"term", 2}});
  EXPECT_EQ(
      live_verdict("led: one node per term", {number, logged(2, "n2", "led", {{"term", "2"}})}),
      "invalid");
  EXPECT_EQ(live_verdict("led: term grows", {number, logged(2, "n1", "led", {{"term", "1.5"}})}),
            "invalid");
  EXPECT_EQ(live_verdict("led: one term", {number, logged(2, "n2", "led", {{"term", "2"}})}),
            "valid");
}

TEST(SkippedEvents, cause_no_false_alarm_and_no_false_pass) {
  const std::string rule = "committed: after appended with the same index";
  Events events = {logged(1, "n1", "appended", {{"index", 1}}),
                   logged(2, "n1", "committed", {{"index", 1}}),
                   logged(3, "n2", "appended", {{"idx", 2}})};
  EXPECT_EQ(live_verdict(rule, events, "n3"), "valid") << "nothing rests on what is missing";
  events.push_back(logged(4, "n1", "committed", {{"index", 2}}));
  EXPECT_TRUE(live_verdict(rule, events).ends_with("lines of n2 may be missing or unreadable"));
}

}  // namespace
}  // namespace faultrig
