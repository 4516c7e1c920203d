#include <gtest/gtest.h>

#include <algorithm>

#include "tests/nemesis/scene_support.hpp"

namespace faultrig {
namespace {

TEST(Injector, AKillProvesItselfByTheProcessesThatEnded) {
  Scene scene;
  scene.start("kill-one", {"n3"});
  EXPECT_EQ(scene.cluster.status("n3").state, NodeState::stopped);
  EXPECT_TRUE(scene.record().took_effect);
  EXPECT_EQ(scene.record().evidence, (std::vector<FaultEvidence>{{"n3", "1 process ended"}}));
  scene.stop();
  EXPECT_TRUE(scene.cluster.all_running());
}

TEST(Injector, KillingADeadNodeProvesNothingButItIsStartedAtTheEnd) {
  Scene scene;
  scene.cluster.crash("n3");
  scene.start("kill-one", {"n3"});
  EXPECT_FALSE(scene.record().took_effect);
  EXPECT_EQ(to_text(scene.record().evidence.front()),
            "n3: was exited already (signal 11 (SIGSEGV))");
  scene.stop();
  EXPECT_TRUE(scene.cluster.all_running());
}

TEST(Injector, ANodeHeldByTwoKillsIsStartedAfterTheSecond) {
  Scene scene;
  scene.start("kill-one", {"n3"}, "a");
  scene.start("kill-all", {}, "b");
  scene.stop("b");
  EXPECT_EQ(scene.cluster.status("n3").state, NodeState::stopped);
  EXPECT_EQ(scene.cluster.status("n1").state, NodeState::running);
  scene.stop("a");
  EXPECT_TRUE(scene.cluster.all_running());
}

TEST(Injector, AKilledNodeThatIsAlsoPausedWaitsForBothToEnd) {
  Scene scene;
  scene.start("pause-one", {"n1"}, "pause");
  EXPECT_TRUE(scene.record(0).took_effect);
  scene.start("kill-one", {"n1"}, "kill");
  scene.stop("kill");
  EXPECT_EQ(scene.cluster.status("n1").state, NodeState::stopped);
  scene.stop("pause");
  EXPECT_TRUE(scene.cluster.all_running());
}

TEST(Injector, PausingADeadNodeProvesNothing) {
  Scene scene;
  scene.start("kill-one", {"n1"}, "kill");
  scene.start("pause-one", {"n1"}, "pause");
  EXPECT_FALSE(scene.record(1).took_effect);
  EXPECT_EQ(to_text(scene.record(1).evidence.front()), "n1: was stopped, nothing to pause");
}

TEST(Injector, ARollingRestartTakesEveryNodeDownOnceAndUpAtOnce) {
  Scene scene;
  scene.start("restart");
  for (int i = 0; i < 4; ++i) {
    EXPECT_TRUE(scene.cluster.all_running());
    scene.step();
  }
  EXPECT_EQ(scene.step().value, Value("nothing left to restart"));
  scene.stop();
  EXPECT_TRUE(scene.cluster.all_running());
  std::vector<std::string> kills;
  for (const std::string& order : scene.cluster.orders) {
    if (order.starts_with("kill ")) kills.push_back(order);
  }
  std::sort(kills.begin(), kills.end());
  EXPECT_EQ(kills,
            (std::vector<std::string>{"kill n1", "kill n2", "kill n3", "kill n4", "kill n5"}));
  EXPECT_EQ(scene.record().evidence.size(), 5u);
}

// Whatever the seed draws first, four of five nodes are down.
TEST(Injector, AFaultOfProcessesFindsTheNodeThatLives) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    for (const char* kind : {"pause-one", "kill-one", "pause-minority", "kill-minority"}) {
      Scene scene(5, seed);
      scene.start("kill-one", {"n1", "n2", "n3", "n5"}, "first");
      scene.start(kind, {}, "second");
      EXPECT_TRUE(scene.record(1).took_effect) << kind << " of seed " << seed;
      const auto& targets = scene.record(1).targets;
      EXPECT_TRUE(std::ranges::count(targets, "n4") == 1) << kind << " of seed " << seed;
      scene.injector.heal(scene.now);
      EXPECT_TRUE(scene.cluster.all_running());
    }
  }
}

TEST(Injector, WhereNobodyLivesAFaultOfProcessesProvesNothing) {
  Scene scene;
  scene.start("kill-all", {}, "first");
  scene.start("pause-one", {}, "second");
  EXPECT_EQ(scene.record(1).targets.size(), 1u);
  EXPECT_FALSE(scene.record(1).took_effect);
}

TEST(Injector, RolesAreResolvedWhenTheFaultStrikes) {
  Scene scene;
  scene.lead("n4");
  scene.start("kill-leader");
  EXPECT_EQ(scene.record().targets, std::vector<std::string>{"n4"});
}

TEST(Injector, AnUnknownLeaderIsARandomNodeAndTheRecordSaysSo) {
  Scene scene;
  scene.start("pause-leader");
  EXPECT_EQ(scene.record().targets.size(), 1u);
  EXPECT_NE(scene.record().detail.find("the leader is not known"), std::string::npos);
}

// From a leader's end until the next one's first trace line.
TEST(Injector, ADeadNodeIsNotCalledTheLeader) {
  for (std::uint64_t seed = 0; seed < 10; ++seed) {
    for (const char* kind : {"partition-leader", "kill-leader", "pause-leader"}) {
      Scene scene(3, seed);
      scene.lead("n2");
      scene.start("kill-leader", {}, "first");
      ASSERT_EQ(scene.record(0).detail, "n2");
      scene.start(kind, {}, "second");
      const FaultRecord& record = scene.record(1);
      ASSERT_EQ(record.targets.size(), 1u);
      EXPECT_NE(record.targets.front(), "n2") << kind << ": a running node stands in";
      const std::string note =
          "; n2, the last known leader, is stopped, so a random node was chosen";
      EXPECT_TRUE(record.detail.ends_with(note)) << record.detail;
      EXPECT_EQ(record.detail.find("the leader is isolated"), std::string::npos) << record.detail;
      scene.stop("first");
      scene.start("partition-leader", {}, "third");
      EXPECT_EQ(scene.record(2).targets, std::vector<std::string>{"n2"}) << "it runs again";
    }
  }
}

TEST(Injector, AProcessThatStaysStoppedAfterAPauseIsAnErrorUntilItWakes) {
  Scene scene;
  scene.cluster.processes = 3;
  scene.cluster.sleepers = 1;
  scene.start("pause-one", {"n2"});
  const Completion completion = scene.stop();
  EXPECT_EQ(completion.outcome, Outcome::info);
  EXPECT_EQ(completion.error,
            "cannot resume node n2; 2 of its 3 stopped processes are running again");
  EXPECT_EQ(to_text(scene.record().evidence.back()), "refused at the end: " + *completion.error);
  EXPECT_THROW(scene.injector.heal(scene.now), EnvironmentError);
  scene.cluster.sleepers = 0;
  scene.injector.heal(scene.now);
  scene.cluster.orders.clear();
  scene.injector.heal(scene.now);
  EXPECT_EQ(scene.cluster.orders, std::vector<std::string>{"heal links"});
}

TEST(Injector, AProcessThatEndsAsItWakesIsNotMissing) {
  Scene scene;
  scene.cluster.processes = 3;
  scene.cluster.ends_on_waking = 1;
  scene.start("pause-one", {"n2"});
  EXPECT_EQ(scene.stop().outcome, Outcome::ok);
  EXPECT_TRUE(scene.cluster.all_running());
}

TEST(Injector, ANodeThatEndedWhileItWasPausedHasNothingToWake) {
  Scene scene;
  scene.start("pause-one", {"n2"});
  scene.cluster.crash("n2");
  EXPECT_EQ(scene.stop().outcome, Outcome::ok);
}

TEST(Injector, APowerFailureProvesItselfByWhatItTook) {
  Scene scene;
  scene.start("power-minority", {"n1", "n3"});
  EXPECT_EQ(scene.cluster.orders, (std::vector<std::string>{"power n1", "power n3"}));
  EXPECT_TRUE(scene.record().took_effect);
  EXPECT_EQ(to_text(scene.record().evidence.front()),
            "n1: 1 process ended, 3 writes (120 bytes) lost, at least one torn");
  EXPECT_EQ(scene.cluster.status("n3").state, NodeState::stopped);
  scene.stop();
  EXPECT_TRUE(scene.cluster.all_running());
  scene.lead("n4");
  scene.start("power-leader");
  EXPECT_EQ(scene.record(1).targets, std::vector<std::string>{"n4"});
  scene.stop();
  scene.cluster.crash("n2");
  scene.start("power-one", {"n2"});
  EXPECT_FALSE(scene.record(2).took_effect);
  EXPECT_EQ(to_text(scene.record(2).evidence.front()),
            "n2: was exited already (signal 11 (SIGSEGV)), 0 writes (0 bytes) lost");
  scene.stop();
  EXPECT_TRUE(scene.cluster.all_running());
}

TEST(Injector, WhatAPowerFailureTookMayBeUnknown) {
  Scene scene;
  scene.cluster.power_loss = {2};
  scene.cluster.power_loss.is_counted = false;
  scene.start("power-one", {"n1"});
  EXPECT_TRUE(scene.record().took_effect);
  EXPECT_EQ(to_text(scene.record().evidence.front()),
            "n1: 2 processes ended, and unsynced data was lost with the host's memory");
}

TEST(Injector, AHealedClusterHasNoNodeThatIsYetToStart) {
  Scene scene;
  scene.start("power-one", {"n1"});
  scene.stop();
  EXPECT_EQ(scene.cluster.orders.back(), "start n1");
  EXPECT_EQ(scene.cluster.awaited_after, "") << "clients are served while it boots";
  scene.start("power-one", {"n1"});
  scene.injector.heal_within({"n1", "n2", "n3"}, scene.now);
  EXPECT_EQ(scene.cluster.awaited_after, "start n1");
  scene.start("power-one", {"n4"}, "b");
  scene.injector.heal(scene.now);
  EXPECT_EQ(scene.cluster.orders.back(), "heal links") << "that waits for nobody";
  EXPECT_EQ(scene.cluster.awaited_after, "heal links");
}

TEST(Injector, ANodeHeldByAKillAndAPowerFailureIsStartedAfterBoth) {
  Scene scene;
  scene.start("kill-one", {"n3"}, "a");
  scene.start("power-all", {}, "b");
  EXPECT_EQ(scene.record(1).targets.size(), 5u);
  scene.stop("b");
  EXPECT_EQ(scene.cluster.status("n3").state, NodeState::stopped);
  scene.stop("a");
  EXPECT_TRUE(scene.cluster.all_running());
}

TEST(Injector, NamedNodesAreRestartedInTheOrderOfTheirNames) {
  Scene scene;
  scene.start("restart", {"n3", "n1", "n3", "n2"});
  scene.step();
  scene.step();
  EXPECT_EQ(scene.cluster.orders, (std::vector<std::string>{"kill n3", "start n3", "kill n1",
                                                            "start n1", "kill n2", "start n2"}));
}

TEST(Injector, AFaultThatFindsNoLeaderIsRecordedAsAFaultOfOneNode) {
  for (const std::string family : {"kill", "pause", "partition"}) {
    Scene scene;
    scene.start(family + "-leader");
    const FaultRecord stored = fault_record_from(to_value(scene.record()));
    EXPECT_EQ(stored.kind, family + "-one");
    EXPECT_EQ(stored.asked_kind, family + "-leader");
    EXPECT_EQ(stored.order.to_string().find("-leader"), std::string::npos) << family;

    Scene led;
    led.lead("n4");
    led.start(family + "-leader");
    EXPECT_EQ(led.record().kind, family + "-leader");
    EXPECT_EQ(led.record().asked_kind, "");
  }
}

}  // namespace
}  // namespace faultrig
