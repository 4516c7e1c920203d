#include "experiment/checked_run.hpp"

#include <gtest/gtest.h>

#include <functional>

#include "experiment/leader_faults.hpp"
#include "workloads/lua/scripted_workload.hpp"

namespace faultrig {
namespace {

using std::chrono::seconds;

// A run of 20 s on three nodes, in which the supposed leader n3 is cut off from 10 s to 15 s.
class LeaderFaults : public testing::Test {
 protected:
  LeaderFaults() {
    record_.plan.clients = 3;
    record_.plan.faults = {"partition-leader"};
    for (const char* name : {"n1", "n2", "n3"}) record_.nodes.push_back({name, "", "", {}, {}});
    record_.faults = {
        {1, "partition", "partition-leader", {"n3"}, "", seconds(10), seconds(15), true, {}}};
  }

  // Ten writes a second. `writer` names who acknowledges one; if it names nobody, n1 refuses it.
  const FaultRecord& review(const std::function<std::string(int tenth)>& writer) {
    std::vector<Operation> operations(200);
    for (int tenth = 0; Operation & write : operations) {
      write.f = "write";
      write.invoke_time = std::chrono::milliseconds(100 * tenth);
      write.complete_time = write.invoke_time + std::chrono::milliseconds(1);
      write.node = writer(tenth++);
      write.outcome = write.node.empty() ? Outcome::fail : Outcome::ok;
      if (!write.node.empty()) continue;
      write.node = "n1";
      write.error = "temporarily-unavailable: no leader";
    }
    changed_ = review_leader_faults(record_, operations, AnyCodec({})).size();
    return record_.faults.front();
  }

  RunRecord record_;
  std::size_t changed_ = 0;
};

std::string always_n1(int /*tenth*/) { return "n1"; }

TEST_F(LeaderFaults, one_that_missed_the_only_writer_has_no_effect) {
  const FaultRecord& fault = review([](int tenth) { return tenth / 10 == 12 ? "" : "n1"; });
  EXPECT_EQ(fault.kind, "partition-one");
  EXPECT_FALSE(fault.took_effect);
  EXPECT_EQ(to_text(fault.evidence), "it missed the leader, since n1 acknowledged all the writes");
  EXPECT_EQ(changed_, 1U);
  ASSERT_EQ(record_.warnings.size(), 1U);
  EXPECT_NE(record_.warnings.front().find("roles.leader_log"), std::string::npos);
}

TEST_F(LeaderFaults, one_without_a_known_leader_has_no_effect) {
  note_missed_leader(record_.faults.front());
  EXPECT_FALSE(review([](int tenth) { return tenth % 2 == 0 ? "n1" : "n2"; }).took_effect);
  EXPECT_EQ(changed_, 1U);
}

TEST_F(LeaderFaults, it_misses_also_if_the_leader_changed_long_before) {
  EXPECT_FALSE(review([](int tenth) { return tenth < 30 ? "n3" : "n1"; }).took_effect);
}

TEST_F(LeaderFaults, it_is_an_ordinary_fault_if_the_plan_only_named_its_family) {
  record_.plan.faults = {"partition"};
  const FaultRecord& fault = review(always_n1);
  EXPECT_EQ(fault.kind, "partition-one");
  EXPECT_TRUE(fault.took_effect);
  EXPECT_TRUE(record_.warnings.empty());
}

TEST_F(LeaderFaults, a_leader_that_is_silent_while_cut_off_was_hit) {
  review([](int tenth) { return tenth < 100 ? "n3" : "n1"; });
  EXPECT_EQ(changed_, 0U);
  EXPECT_TRUE(record_.warnings.empty());
}

TEST_F(LeaderFaults, a_leader_that_was_elected_a_moment_ago_was_hit) {
  review([](int tenth) { return tenth < 30 ? "n2" : (tenth / 10 == 9 ? "" : "n1"); });
  EXPECT_EQ(changed_, 0U);
}

TEST_F(LeaderFaults, nothing_is_concluded_if_followers_forward) {
  review([](int tenth) { return tenth % 2 == 0 ? "n1" : "n2"; });
  EXPECT_EQ(changed_, 0U);
}

TEST_F(LeaderFaults, nothing_is_concluded_of_a_node_without_clients) {
  record_.plan.clients = 1;
  review(always_n1);
  EXPECT_EQ(changed_, 0U);
  record_.plan.clients = 3;
  record_.without_clients = {"n2", "n3"};
  review(always_n1);
  EXPECT_EQ(changed_, 0U);
}

}  // namespace
}  // namespace faultrig
