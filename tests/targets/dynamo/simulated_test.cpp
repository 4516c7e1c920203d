#include <gtest/gtest.h>

#include "harness/errors.hpp"
#include "harness/node/simulated_target.hpp"
#include "tests/targets/written_out_support.hpp"

namespace faultrig::dynamo {

SimulatedTarget simulated_target();

namespace {

std::string refusal(const NodeSettings& settings) {
  std::string first;
  try {
    simulated_target().make_node(settings);
  } catch (const UsageError& error) {
    first = error.what();
  }
  EXPECT_EQ(first.empty(), false);
  EXPECT_THROW(simulated_target().make_observer(settings), UsageError);
  return first;
}

TEST(DynamoSimulatedTarget, MakesNodesFromTheManifestsNames) {
  const SimulatedTarget target = simulated_target();
  EXPECT_EQ(target.name, "dynamo");
  const NodeSettings settings{{"dynamo-hint-volatile"},
                              {{"n", 2}, {"r", 1}, {"w", 1}, {"conflict", "siblings"}}};
  const std::unique_ptr<Node> node = target.make_node(settings);
  Effects effects;
  node->step(NodeTime(0), Start{"n1", {"n1", "n2", "n3"}, {}, Random(1)}, effects);
  EXPECT_EQ(node->describe(), "keys=0 hints=0 operations=0 graves=0 clock=0 members=3 of 3");
  EXPECT_TRUE(target.make_observer(settings)->violations().empty());
}

TEST(DynamoSimulatedTarget, RefusesWhatTheProgramWouldRefuse) {
  EXPECT_EQ(refusal({{"dynamo-hint-volatil"}, {}}),
            "unknown bug `dynamo-hint-volatil`; did you mean `dynamo-hint-volatile`?");
  EXPECT_EQ(refusal({{}, {{"sync_m", 5}}}),
            "dynamo has no option `sync_m`; did you mean `sync_ms`?");
  EXPECT_EQ(refusal({{}, {{"n", 0}}}), "`n = 0`: expected an integer from 1 to 1024");
  EXPECT_EQ(refusal({{}, {{"conflict", "sibling"}}}),
            "unknown conflict rule `sibling`; did you mean `siblings`?");
}

TEST(DynamoSimulatedTarget, RefusesQuorumsThatCannotBe) {
  EXPECT_EQ(refusal({{}, {{"n", 3}, {"r", 4}}}).substr(0, 23), "r = 4 is more than n = ");
  EXPECT_EQ(refusal({{}, {{"n", 1}, {"r", 1}, {"w", 2}}}).substr(0, 23), "w = 2 is more than n = ");
  const NodeSettings settings{{}, {{"n", 4}}};
  EXPECT_NO_THROW(simulated_target().check(settings, {4, {}}));
  EXPECT_THROW(simulated_target().check(settings, {3, {}}), UsageError);
  EXPECT_THROW(simulated_target().check({}, {1025, {}}), UsageError);
}

// What a node asks its peers for when a client reads, having started from an empty disk.
std::vector<std::string> asked_after_a_start_at(std::chrono::milliseconds start) {
  const std::unique_ptr<Node> node = simulated_target().make_node({});
  Effects effects;
  node->step(NodeTime(start), Start{"n1", {"n1", "n2", "n3"}, {}, Random(1)}, effects);
  node->step(NodeTime(start), Persisted{1}, effects);
  effects.clear();
  const Value read = Value::map({{"type", "read"}, {"key", 1}, {"msg_id", 1}});
  node->step(NodeTime(start), MessageReceived{{"c1", "n1", read}}, effects);
  std::vector<std::string> lines;
  for (const Effect& effect : written_out(effects, {"n1", "n2", "n3"})) {
    if (const auto* send = std::get_if<SendEffect>(&effect))
      lines.push_back(to_line(send->message));
  }
  return lines;
}

// A life that a power failure ends before the disk knows of it has the number of the next one.
TEST(DynamoSimulatedTarget, TakesNoAnswerToALostLifeForOneToThis) {
  const auto first = asked_after_a_start_at(std::chrono::milliseconds(0));
  const auto second = asked_after_a_start_at(std::chrono::milliseconds(5));
  ASSERT_FALSE(first.empty());
  ASSERT_EQ(first.size(), second.size());
  for (std::size_t i = 0; i < first.size(); ++i) EXPECT_NE(first[i], second[i]);
}

}  // namespace
}  // namespace faultrig::dynamo
