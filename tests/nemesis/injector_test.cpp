#include <gtest/gtest.h>

#include "nemesis/packet.hpp"
#include "tests/nemesis/scene_support.hpp"

namespace faultrig {
namespace {

using std::chrono::seconds;

TEST(Injector, APartitionCutsItsLinksAndProvesItByDroppedPackets) {
  Scene scene;
  EXPECT_EQ(scene.start("partition-one", {"n2"}).outcome, Outcome::ok);
  EXPECT_EQ(scene.cluster.link("n2", "n1").block, LinkRule::Block::drop);
  EXPECT_EQ(scene.cluster.link("n1", "n2").block, LinkRule::Block::drop);
  EXPECT_TRUE(scene.cluster.link("n1", "n3").is_clear());
  EXPECT_TRUE(scene.cluster.link("c1", "n2").is_clear()) << "clients still reach the loner";
  scene.cluster.traffic(3);
  EXPECT_EQ(scene.stop().outcome, Outcome::ok);
  EXPECT_TRUE(scene.cluster.all_clear());
  EXPECT_TRUE(scene.record().took_effect);
  EXPECT_EQ(to_text(scene.record().evidence.front()), "24 packets dropped on 8 of 8 links");
  EXPECT_EQ(to_text(scene.record().evidence.at(1)), "n1 -> n2: 3");
  EXPECT_EQ(scene.record().detail, "n2 | n1 n3 n4 n5");
  EXPECT_EQ(scene.record().started, Time(seconds(1)));
  EXPECT_EQ(scene.record().ended, Time(seconds(2)));
  EXPECT_EQ(scene.lines.size(), 2u) << "one line when it starts, one when it ends";
}

TEST(Injector, ACutThatNobodyRanIntoDidNotBite) {
  Scene scene;
  scene.start("partition-halves");
  scene.stop();
  EXPECT_FALSE(scene.record().took_effect);
  EXPECT_EQ(to_text(scene.record().evidence.front()), "no packet was dropped on 12 links");
}

TEST(Injector, a_bridge_that_drops_nothing_is_followed_by_an_isolated_node) {
  Scene scene;
  for (int i = 0; i < 3; ++i) {
    FaultOrder order{"a", "partition-bridge", {}, {}, {}, {}};
    order.keeps_majority = true;
    scene.apply("start-partition", to_value(order));
    scene.stop();
  }
  EXPECT_EQ(scene.record(0).kind, "partition-bridge");
  EXPECT_EQ(scene.record(1).kind, "partition-one");
  EXPECT_EQ(scene.record(2).kind, "partition-clients");
}

TEST(Injector, a_ring_does_not_delay_the_cut_of_clients_after_an_isolation_dropped_nothing) {
  Scene scene;
  for (const char* kind : {"partition-one", "partition-majorities-ring", "partition-halves"}) {
    FaultOrder order{"a", kind, {}, {}, {}, {}};
    order.keeps_majority = order.kind != "partition-majorities-ring";
    scene.apply("start-partition", to_value(order));
    scene.stop();
  }
  EXPECT_EQ(scene.record(2).kind, "partition-clients");
}

TEST(Injector, WhereNodesDidNotMissEachOtherChanceCutsClientsOff) {
  Scene scene;
  const auto strike = [&](bool is_left_to_chance) {
    FaultOrder order{"a", "partition-one", {}, {}, {}, {}};
    order.keeps_majority = is_left_to_chance;
    scene.apply("start-partition", to_value(order));
  };
  strike(true);
  scene.stop();
  strike(false);
  EXPECT_EQ(scene.record(1).kind, "partition-one") << "a plan that names it has it";
  scene.stop();
  strike(true);
  EXPECT_EQ(scene.record(2).kind, "partition-clients");
  scene.cluster.traffic();
  scene.stop();
  EXPECT_TRUE(scene.record(2).took_effect);
  strike(true);
  EXPECT_EQ(scene.record(3).kind, "partition-one") << "perhaps they talk by now";
}

TEST(Injector, PacketsDroppedBeforeTheFaultAreNotItsEvidence) {
  Scene scene;
  scene.start("partition-one", {"n2"});
  scene.cluster.traffic();
  scene.stop();
  scene.start("partition-one", {"n2"});
  scene.stop();
  EXPECT_TRUE(scene.record(0).took_effect);
  EXPECT_FALSE(scene.record(1).took_effect);
}

TEST(Injector, TwoFaultsOnOneLinkComposeAndRemovingOneKeepsTheOther) {
  Scene scene;
  scene.start("partition-one", {"n2"}, "cut");
  scene.start("packet-delay", {"all"}, "slow");
  const LinkRule both = scene.cluster.link("n1", "n2");
  EXPECT_EQ(both.block, LinkRule::Block::drop);
  EXPECT_EQ(both.delay, std::chrono::milliseconds(100));
  scene.stop("cut");
  EXPECT_EQ(scene.cluster.link("n1", "n2"), packet_rule("packet-delay", {}));
  scene.stop("slow");
  EXPECT_TRUE(scene.cluster.all_clear());
}

TEST(Injector, TwoCutsOfOneLinkHoldUntilBothHaveEnded) {
  Scene scene;
  scene.start("partition-one", {"n2"}, "a");
  scene.start("partition-one", {"n1"}, "b");
  scene.stop("a");
  EXPECT_EQ(scene.cluster.link("n1", "n2").block, LinkRule::Block::drop);
  scene.stop("b");
  EXPECT_TRUE(scene.cluster.all_clear());
}

TEST(Injector, AMinorityOfTwoNodesIsNobodyAndDoesNotBite) {
  Scene scene(2);
  scene.start("kill-minority");
  scene.stop();
  EXPECT_FALSE(scene.record().took_effect);
  EXPECT_EQ(scene.record().detail, "no minority among 2 nodes");
  EXPECT_EQ(to_text(scene.record().evidence.front()), "affected no node");
}

TEST(Injector, ACutTakesTheLinksItIsTold) {
  Scene scene;
  FaultOrder order{"a", "partition-cut", {"n2"}, {}, {"n1 -> n2", "c1 -> n3"}, "as it was"};
  scene.apply("start-partition", to_value(order));
  EXPECT_EQ(scene.cluster.link("n1", "n2").block, LinkRule::Block::drop);
  EXPECT_EQ(scene.cluster.link("c1", "n3").block, LinkRule::Block::drop);
  EXPECT_TRUE(scene.cluster.link("n2", "n1").is_clear());
  EXPECT_EQ(scene.record().detail, "as it was");
  EXPECT_EQ(scene.record().targets, std::vector<std::string>{"n2"});
}

TEST(Injector, ARefusedFaultIsUndoneAndRecordedAsInfo) {
  Scene scene;
  scene.cluster.before = [](const std::string& order) {
    if (order.starts_with("link n3 n2")) throw refused_by_fake();
  };
  const Completion completion = scene.start("partition-one", {"n2"});
  EXPECT_EQ(completion.outcome, Outcome::info);
  ASSERT_TRUE(completion.error);
  EXPECT_NE(completion.error->find("cannot change the fake"), std::string::npos);
  EXPECT_FALSE(scene.record().took_effect);
  EXPECT_TRUE(scene.record().ended);
  EXPECT_NE(to_text(scene.record().evidence.front()).find("could not be injected"),
            std::string::npos);
  scene.cluster.before = [](const std::string&) {};
  scene.injector.heal(scene.now);
  EXPECT_TRUE(scene.cluster.all_clear());
}

TEST(Injector, HealingGoesOnAfterARefusalAndTheNextHealFinishesIt) {
  Scene scene;
  scene.start("kill-one", {"n1"}, "kill");
  scene.start("pause-one", {"n2"}, "pause");
  scene.start("partition-one", {"n3"}, "cut");
  scene.cluster.before = [](const std::string& order) {
    if (order == "start n1" || order.starts_with("link n3 n1")) throw refused_by_fake();
  };
  EXPECT_THROW(scene.injector.heal(scene.now), EnvironmentError);
  EXPECT_TRUE(scene.cluster.all_clear()) << "heal_links took what set_link could not";
  EXPECT_EQ(scene.cluster.status("n2").state, NodeState::running);
  EXPECT_EQ(scene.cluster.status("n1").state, NodeState::stopped);
  scene.cluster.before = [](const std::string&) {};
  scene.injector.heal(scene.now);
  EXPECT_TRUE(scene.cluster.all_running());
  for (const FaultRecord& record : scene.injector.records()) EXPECT_TRUE(record.ended);
}

TEST(Injector, HealsNetworkFirstThenResumesThenStarts) {
  Scene scene;
  scene.start("kill-one", {"n1"}, "kill");
  scene.start("pause-one", {"n2"}, "pause");
  scene.start("packet-loss", {"n4"}, "loss");
  scene.start("partition-one", {"n3"}, "cut");
  scene.cluster.orders.clear();
  scene.injector.heal(scene.now);
  std::string order;
  for (const std::string& done : scene.cluster.orders) {
    const std::string word = done.substr(0, done.find(' '));
    if (!order.ends_with(word)) order += " " + word;
  }
  EXPECT_EQ(order, " link resume start heal");
}

TEST(Injector, ASlotHoldsOneFaultAtATime) {
  Scene scene;
  scene.start("kill-one", {"n1"});
  EXPECT_EQ(scene.start("kill-one", {"n2"}).outcome, Outcome::fail);
  EXPECT_EQ(scene.cluster.status("n2").state, NodeState::running);
}

TEST(Injector, ARecordSaysHowToDoItAgain) {
  Scene scene;
  scene.start("partition-one", {"n2"}, "early");
  EXPECT_EQ(scene.record().order.find("at_ms"), nullptr) << "nothing to count from yet";
  scene.apply(std::string(begin_faults), Value());
  scene.lead("n1");
  scene.start("pause-leader", {}, "pause");
  EXPECT_EQ(scene.record(1).order.to_string(),
            R"({"at_ms":1000,"fault":"pause-leader","targets":["n1"]})");
  scene.start("packet-delay", {"n1"}, "packet");
  EXPECT_EQ(scene.record(2).order.to_string(),
            R"({"at_ms":2000,"delay_ms":100,"fault":"packet-delay","targets":["n1"]})");
  scene.start("partition-one-way", {"n2"}, "cut");
  const Value& order = scene.record(3).order;
  EXPECT_EQ(order.string_or("fault", ""), "partition-cut");
  EXPECT_EQ(order.find("links")->as_list().size(), 4u);
  EXPECT_TRUE(order.string_or("note", "").starts_with("partition-one-way: "));
}

}  // namespace
}  // namespace faultrig
