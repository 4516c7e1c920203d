// Disks of containers that can fail.
#include <gtest/gtest.h>

#include "live/disk/node_disk.hpp"
#include "tests/docker/rig_support.hpp"

namespace faultrig::docker {
namespace {

bool says_soon(const Rig& rig, const std::string& node, const std::string& text) {
  return await([&] { return rig.log(node).find(text) != std::string::npos; });
}

// Each start adds a byte to a file and syncs nothing.
TEST(docker_disks, a_power_failure_takes_what_a_kill_leaves) {
  FAULTRIG_NEED_STATIC_TARGET();
  if (const std::string why = live::disks_cannot(); !why.empty()) GTEST_SKIP() << why;
  FAULTRIG_NEED_ENGINE(engine);
  Rig rig;
  rig.plan.faults = {"power", "disk"};
  rig.start_all();
  int lost = 0;
  for (const NodeName& node : rig.cluster->nodes()) {
    EXPECT_GT(rig.cluster->kill(node), 0);
    rig.cluster->start(node);
    EXPECT_TRUE(says_soon(rig, node, "start 2 on " + node)) << rig.log(node);
    const PowerLoss loss = rig.cluster->power_off(node);
    EXPECT_GT(loss.processes, 0);
    EXPECT_EQ(rig.cluster->status(node).state, NodeState::stopped);
    lost += static_cast<int>(loss.lost_writes);
    rig.cluster->start(node);
    const std::string next = "start " + std::to_string(3 - loss.lost_writes) + " on " + node;
    EXPECT_TRUE(await([&] {
      const std::string log = rig.log(node);
      return log.rfind("start ") == log.rfind(next);
    })) << next
        << " is not in\n"
        << rig.log(node);
  }
  EXPECT_GT(lost, 0);
  EXPECT_GT(rig.cluster->disks().damage_files("n1", {.bits = 1}).amount, 0u);
}

TEST(docker_disks, belong_to_the_user_of_the_program) {
  FAULTRIG_NEED_STATIC_TARGET();
  if (const std::string why = live::disks_cannot(); !why.empty()) GTEST_SKIP() << why;
  FAULTRIG_NEED_ENGINE(engine);
  Rig rig;
  rig.plan.faults = {"power"};
  rig.manifest.user = 1234;
  rig.start_all();
  rig.cluster->kill("n1");
  rig.cluster->start("n1");
  EXPECT_TRUE(says_soon(rig, "n1", "start 2 on n1")) << "it may write to its own file again";
}

}  // namespace
}  // namespace faultrig::docker
