#include <gtest/gtest.h>

#include <algorithm>

#include "harness/errors.hpp"
#include "targets/pb_kv/invariants.hpp"
#include "tests/targets/written_out_support.hpp"

namespace faultrig::pb_kv {

namespace {

std::string refusal(const NodeSettings& settings) {
  std::string first;
  try {
    simulated_target().make_node(settings);
  } catch (const UsageError& error) {
    first = error.what();
  }
  return first;
}

TEST(PbSimulatedTarget, MakesNodesFromTheManifestsNames) {
  const SimulatedTarget target = simulated_target();
  const NodeSettings settings{{"pb-forward-reorder"}, {{"ping_ms", 5}, {"dead_ms", 20}}};
  const std::unique_ptr<Node> node = target.make_node(settings);
  Effects effects;
  node->step(NodeTime(0), Start{"n2", {"n1", "n2"}, {}, Random(1)}, effects);
  EXPECT_EQ(node->describe(), "reserve view=0 operations=0");
  EXPECT_TRUE(target.make_observer(settings)->violations().empty());
}

TEST(PbSimulatedTarget, RefusesWhatTheProgramWouldRefuse) {
  EXPECT_EQ(refusal({{"pb-forward-reorde"}, {}}),
            "unknown bug `pb-forward-reorde`; did you mean `pb-forward-reorder`?");
  EXPECT_EQ(refusal({{}, {{"ping_m", 5}}}),
            "pb_kv has no option `ping_m`; did you mean `ping_ms`?");
  EXPECT_EQ(refusal({{}, {{"dead_ms", 20}}}).substr(0, 36), "--dead-ms 20 is not above --ping-ms ");
}

// Data folders are kept over releases.
TEST(PbNode, GoesOnFromTheFilesOfTheFirstRelease) {
  const std::vector<NodeName> nodes{"n1", "n2", "n3"};
  const Value write = Value::map({{"type", "write"}, {"key", 1}, {"value", 5}});
  std::string operations, views;
  append_record(operations, [&] { append_value(operations, Value::list({4, "n2.7.1", write})); });
  append_value(views, Value::map({{"number", 4},
                                  {"primary", "n3"},
                                  {"backup", "n2"},
                                  {"complete", true},
                                  {"lives", Value::map({{"n2", 7}, {"n3", 8}})}}));
  Effects effects;
  PbNode server, service;
  server.step(NodeTime(0), Start{"n2", nodes, {{"operations.log", operations}}, Random(1)},
              effects);
  ASSERT_EQ(server.store().size(), 1);
  EXPECT_EQ(server.store().operations()[0].body, write);
  service.step(NodeTime(0), Start{"n1", nodes, {{"view", views}}, Random(1)}, effects);
  const Value ping = body_of(PeerMessage(Ping{8, 4}));
  service.step(NodeTime(1), MessageReceived{{"n3", "n1", ping}}, effects);
  EXPECT_EQ(service.view(), (View{4, 2, 1}));
}

std::int64_t appends_in(Effects& effects) {
  const auto is_append = [](const Effect& effect) {
    const auto* sent = std::get_if<SendEffect>(&effect);
    return sent != nullptr && sent->message.type() == "append";
  };
  const std::int64_t count =
      std::ranges::count_if(written_out(effects, {"n1", "n2", "n3"}), is_append);
  effects.clear();
  return count;
}

// Where all packets come twice, an answer to each of them would make ever more.
TEST(PbNode, FeedsABackupOnceForEachThatItHas) {
  const std::vector<NodeName> nodes{"n1", "n2", "n3"};
  std::string operations;
  for (int i = 0; i < 1'000; ++i) {
    const Value write = Value::map({{"type", "write"}, {"key", 1}, {"value", i}});
    append_record(operations, [&] {
      append_value(operations, Value::list({1, "n2.7." + std::to_string(i), write}));
    });
  }
  Effects effects;
  PbNode primary;
  primary.step(NodeTime(0), Start{"n2", nodes, {{"operations.log", operations}}, Random(1)},
               effects);
  std::int64_t life = 0;
  for (const Effect& effect : written_out(effects, nodes)) {
    const auto* sent = std::get_if<SendEffect>(&effect);
    if (sent != nullptr) life = std::max(life, sent->message.wire_body().integer_or("life", 0));
  }
  const auto hears = [&](const char* from, const PeerMessage& message) {
    primary.step(NodeTime(1), MessageReceived{{from, "n2", body_of(message)}}, effects);
    return appends_in(effects);
  };
  appends_in(effects);
  EXPECT_EQ(hears("n1", PingReply{{2, 1, 2}, life}), 1);
  EXPECT_EQ(hears("n3", AppendAck{2, 256}), 1);
  EXPECT_EQ(hears("n3", AppendAck{2, 256}), 0) << "a copy";
  EXPECT_EQ(hears("n3", AppendAck{2, 512}), 1);
  EXPECT_EQ(hears("n3", AppendAck{2, 256}), 0) << "an old one";
  primary.step(NodeTime(2), TimerFired{tick_timer}, effects);
  EXPECT_EQ(appends_in(effects), 1) << "what was lost is sent again in time";
}

}  // namespace
}  // namespace faultrig::pb_kv
