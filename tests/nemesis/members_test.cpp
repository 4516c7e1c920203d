#include "nemesis/members.hpp"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "nemesis/injector.hpp"
#include "tests/nemesis/cluster_support.hpp"

namespace faultrig {
namespace {

using std::chrono::seconds;

class MembersScene {
 public:
  explicit MembersScene(const NodeName& newcomer = "", std::size_t nodes = 5)
      : cluster(nodes),
        injector(
            cluster, roles, Random(1),
            [this](const FaultRecord& record) { lines.push_back(record); }, newcomer) {}

  Completion apply(const std::string& f, Value value = Value()) {
    Invocation invocation;
    invocation.worker = nemesis_worker;
    invocation.f = f;
    invocation.value = std::move(value);
    return injector.apply(invocation, now += seconds(1));
  }
  void start(const std::string& kind, std::vector<std::string> targets) {
    apply("start-" + find_fault(kind)->family_name(),
          to_value(FaultOrder{kind, kind, std::move(targets), {}, {}, {}}));
  }
  void stop(const std::string& kind) { apply("stop-any", Value::map({{"slot", kind}})); }
  void tend() { injector.tend(now); }
  using Orders = std::vector<std::string>;
  Orders take_orders() { return std::exchange(cluster.orders, {}); }

  FakeCluster cluster;
  Roles roles{"lead"};
  std::vector<FaultRecord> lines;
  ClusterInjector injector;
  Time now{};
};
using Orders = MembersScene::Orders;

TEST(Members, who_leaves_is_stopped_once_the_system_agrees_and_joins_at_the_end) {
  MembersScene scene;
  scene.cluster.agrees_on_members = false;
  scene.start("leave", {"n2"});
  scene.tend();
  EXPECT_EQ(scene.take_orders(), Orders({"remove n2"}));
  EXPECT_EQ(scene.injector.outside(), std::set<std::string>({"n2"})) << "clients know it at once";
  EXPECT_FALSE(scene.injector.records().front().took_effect);

  scene.cluster.agrees_on_members = true;
  scene.tend();
  EXPECT_EQ(scene.take_orders(), Orders({"kill n2"}));
  EXPECT_TRUE(scene.injector.records().front().took_effect);
  EXPECT_EQ(to_text(scene.lines.back().evidence),
            "n2: left, and the cluster responded: agreed on n2");

  scene.stop("leave");
  scene.tend();
  EXPECT_EQ(scene.take_orders(), Orders({"add n2", "start n2"}));
  EXPECT_TRUE(scene.injector.outside().empty());
  EXPECT_EQ(scene.injector.unsettled(), "");
  EXPECT_EQ(scene.lines.back().evidence.size(), 2u) << "that it came back is told as well";
}

TEST(Members, a_system_that_never_agrees_is_no_fault_and_is_told_at_the_end) {
  MembersScene scene;
  scene.cluster.agrees_on_members = false;
  scene.start("leave", {"n2"});
  scene.tend();
  scene.injector.heal(scene.now);
  EXPECT_FALSE(scene.injector.records().front().took_effect);
  EXPECT_EQ(scene.injector.unsettled(), "n2 has not joined again");
  scene.cluster.agrees_on_members = true;
  scene.tend();
  EXPECT_EQ(scene.injector.unsettled(), "");
  EXPECT_TRUE(scene.cluster.all_running());
}

TEST(Members, a_node_is_replaced_by_an_empty_one_at_once) {
  MembersScene scene;
  scene.start("replace", {"n3"});
  scene.tend();
  EXPECT_EQ(scene.take_orders(), Orders({"remove n3", "kill n3", "add n3", "start n3"}));
  EXPECT_TRUE(scene.injector.records().front().took_effect);
  scene.stop("replace");
  scene.tend();
  EXPECT_EQ(scene.take_orders(), Orders());
}

TEST(Members, the_newcomer_is_taken_out_before_it_joins_and_is_there_in_the_end) {
  MembersScene scene("n5");
  scene.tend();
  EXPECT_EQ(scene.take_orders(), Orders()) << "faults may not begin yet";
  scene.apply(std::string(begin_faults));
  scene.tend();
  EXPECT_EQ(scene.take_orders(), Orders({"remove n5", "kill n5"}));
  scene.start("join", {});
  scene.tend();
  EXPECT_EQ(scene.take_orders(), Orders({"add n5", "start n5"}));
  EXPECT_TRUE(scene.injector.records().front().took_effect);
  scene.stop("join");
  scene.tend();
  EXPECT_EQ(scene.take_orders(), Orders({"remove n5", "kill n5"}));
  scene.injector.heal(scene.now);
  EXPECT_TRUE(scene.cluster.all_running());
}

TEST(Members, two_members_are_left) {
  MembersScene scene("", 3);
  scene.start("leave", {"n1", "n2"});
  scene.tend();
  EXPECT_EQ(scene.take_orders(), Orders({"remove n1", "kill n1"}));
}

// A node is down for two reasons: whoever lets go of it last starts it, and once.
TEST(Members, kills_and_leaving_do_not_start_a_node_for_each_other) {
  for (const bool leave_ends_first : {true, false}) {
    MembersScene scene;
    scene.start("leave", {"n2"});
    scene.tend();
    scene.start("kill-one", {"n2"});
    scene.stop(leave_ends_first ? "leave" : "kill-one");
    scene.tend();
    EXPECT_NE(scene.cluster.status("n2").state, NodeState::running) << leave_ends_first;
    scene.stop(leave_ends_first ? "kill-one" : "leave");
    scene.tend();
    EXPECT_TRUE(scene.cluster.all_running()) << leave_ends_first;
  }
}

RC_GTEST_PROP(Members, whatever_happened_all_are_back_in_the_end, ()) {
  MembersScene scene("n5");
  scene.apply(std::string(begin_faults));
  const std::vector<std::string> kinds = {"leave",    "replace",   "join",
                                          "kill-one", "pause-one", "power-one"};
  const auto steps = *rc::gen::container<std::vector<std::pair<int, int>>>(
      rc::gen::pair(rc::gen::inRange(0, 4), rc::gen::inRange(0, static_cast<int>(kinds.size()))));
  for (const auto& [what, which] : steps) {
    const std::string& kind = kinds[static_cast<std::size_t>(which)];
    if (what == 0) scene.start(kind, kind == "join" ? Orders() : Orders({"random"}));
    if (what == 1) scene.stop(kind);
    if (what == 2) scene.tend();
    if (what == 3) scene.cluster.agrees_on_members = !scene.cluster.agrees_on_members;
  }
  scene.cluster.agrees_on_members = true;
  scene.injector.heal(scene.now);
  RC_ASSERT(scene.injector.unsettled().empty());
  RC_ASSERT(scene.cluster.all_running());
}

TEST(Members, a_node_joins_only_when_its_disk_works_again) {
  MembersScene scene;
  scene.start("leave", {"n2"});
  scene.tend();
  scene.start("disk-error", {"n2"});
  scene.stop("leave");
  scene.take_orders();
  scene.tend();
  EXPECT_EQ(scene.take_orders(), Orders());
  scene.stop("disk-error");
  scene.take_orders();
  scene.tend();
  EXPECT_EQ(scene.take_orders(), Orders({"add n2", "start n2"}));
}

}  // namespace
}  // namespace faultrig
