#include "harness/run/service.hpp"

#include <gtest/gtest.h>

namespace faultrig {
namespace {

using std::chrono::seconds;

FaultRecord fault(const std::string& kind, int from, std::optional<int> to, bool bit) {
  FaultRecord record;
  record.family = kind.substr(0, kind.find('-'));
  record.kind = kind;
  record.started = seconds(from);
  if (to) record.ended = seconds(*to);
  record.took_effect = bit;
  return record;
}

TEST(AwaitedEffect, EveryWordIsAwaitedUntilOneOfItsFaultsBit) {
  const std::vector<std::string> words = {"partition", "kill-one"};
  EXPECT_EQ(awaited_effect(words, {}, seconds(9)), "partition");
  std::vector<FaultRecord> faults = {fault("partition-one", 1, 2, true)};
  EXPECT_EQ(awaited_effect(words, faults, seconds(9)), "kill-one");
  faults.push_back(fault("kill-all", 3, 4, true));
  EXPECT_EQ(awaited_effect(words, faults, seconds(9)), "kill-one");
  faults.push_back(fault("kill-one", 5, {}, true));
  EXPECT_EQ(awaited_effect(words, faults, seconds(9)), "");
  EXPECT_EQ(awaited_effect({}, {}, seconds(9)), "");
}

TEST(AwaitedEffect, WhatWasInVainAgainAndAgainIsNot) {
  std::vector<FaultRecord> faults = {fault("partition-one", 1, 2, false),
                                     fault("partition-halves", 3, 4, false)};
  EXPECT_EQ(awaited_effect({"partition"}, faults, seconds(9)), "partition");
  faults.push_back(fault("partition-one", 5, 6, false));
  EXPECT_EQ(awaited_effect({"partition"}, faults, seconds(9)), "");
}

// A delay that outlasts the run proves itself when it is healed.
TEST(AwaitedEffect, WhatHasLongBeenInForceIsNot) {
  const std::vector<FaultRecord> faults = {fault("packet-delay", 1, {}, false)};
  EXPECT_EQ(awaited_effect({"packet"}, faults, seconds(3)), "packet");
  EXPECT_EQ(awaited_effect({"packet"}, faults, seconds(6)), "");
}

TEST(AwaitedEffect, OfASwarmAnyWillDo) {
  std::vector<FaultRecord> faults(9, fault("pause-one", 1, 2, false));
  EXPECT_EQ(awaited_effect({"swarm"}, faults, seconds(9)), "swarm");
  faults.push_back(fault("kill-one", 3, 4, true));
  EXPECT_EQ(awaited_effect({"swarm", "pause"}, faults, seconds(9)), "");
}

}  // namespace
}  // namespace faultrig
