// Operator actions, graceful stops, upgrades, and membership changes at an isolated leader.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <set>

#include "nemesis/injector.hpp"
#include "nemesis/operator_actions.hpp"
#include "tests/nemesis/cluster_support.hpp"

namespace faultrig {
namespace {

using OrderList = std::vector<std::string>;

class OperatedCluster : public FakeCluster, public ActionControl {
 public:
  using FakeCluster::FakeCluster;

  std::optional<ActionResult> result;  // of every action

  ClusterControls controls() override {
    ClusterControls all = FakeCluster::controls();
    all.actions = this;
    return all;
  }
  bool terminate(const NodeName& node) override {
    orders.push_back("terminate " + node);
    return status(node).state == NodeState::running;
  }
  void upgrade(const NodeName& node) override { orders.push_back("upgrade " + node); }
  std::string version(const NodeName&) const override { return "v2"; }
  std::vector<OperatorAction> operator_actions() const override { return {{"step-down", true}}; }
  int begin_action(const NodeName& node, const std::string& name, const NodeName& other) override {
    EXPECT_NE(node, other);
    orders.push_back(fmt::format("{} at {}", name, node));
    return ++last_id_;
  }
  int begin_removal(const NodeName& node, const NodeName& other) override {
    orders.push_back(fmt::format("ask {} to remove {}", node, other));
    return ++last_id_;
  }
  std::optional<ActionResult> action_result(int) override { return result; }
  void cancel_action(int id) override { orders.push_back(fmt::format("cancel {}", id)); }

 private:
  int last_id_ = 0;
};

class Maintenance : public testing::Test {
 protected:
  Maintenance() { roles_.observe({"n2", "lead", Value::map({{"term", 1}})}); }

  void start(const std::string& kind, OrderList targets = {}) {
    apply("start-any", to_value(FaultOrder{kind, kind, std::move(targets), {}}));
  }
  void stop(const std::string& kind) { apply("stop-any", Value::map({{"slot", kind}})); }
  void apply(const std::string& f, Value value) {
    injector_.apply({nemesis_worker, nemesis_worker, f, {}, std::move(value), ""}, {});
    injector_.tend({});
  }
  OrderList take_orders() { return std::exchange(cluster_.orders, {}); }
  const FaultRecord& last() const { return injector_.records().back(); }

  OperatedCluster cluster_{3};
  Roles roles_{"lead"};
  ClusterInjector injector_{cluster_, roles_, Random(1), [](const FaultRecord&) {}};
};

TEST_F(Maintenance, an_action_runs_on_the_leader_and_may_outlast_its_fault) {
  start("operator");
  stop("operator");
  EXPECT_EQ(take_orders(), OrderList({"step-down at n2"}));
  EXPECT_FALSE(last().took_effect);
  cluster_.result = {true, "done"};
  injector_.tend({});
  EXPECT_TRUE(last().took_effect);
  EXPECT_EQ(to_text(last().evidence), "n2: succeeded: done");
  EXPECT_EQ(last().order.string_or("action", ""), "step-down");
}

TEST_F(Maintenance, an_action_is_reported_until_it_has_succeeded_once) {
  cluster_.result = {false, "no such flag"};
  start("operator");
  stop("operator");
  EXPECT_FALSE(last().took_effect);
  EXPECT_EQ(failed_actions(injector_.records()),
            OrderList({"operator action `step-down` never succeeded (n2: failed: no such flag)"}));
  cluster_.result = {true, ""};
  start("operator");
  EXPECT_EQ(failed_actions(injector_.records()), OrderList());
}

TEST_F(Maintenance, healing_cancels_a_running_action) {
  start("operator");
  injector_.heal({});
  EXPECT_EQ(std::ranges::count(cluster_.orders, "cancel 1"), 1);
  EXPECT_EQ(to_text(last().evidence), "n2: cancelled when the faults ended");
}

TEST_F(Maintenance, a_stopped_node_stays_down_until_the_fault_ends) {
  start("stop", {"n1"});
  EXPECT_EQ(take_orders(), OrderList({"terminate n1"}));
  cluster_.crash("n1");
  injector_.tend({});
  EXPECT_EQ(to_text(last().evidence), "n1: stopped by SIGTERM (signal 11 (SIGSEGV))");
  EXPECT_FALSE(cluster_.all_running());
  stop("stop");
  EXPECT_TRUE(cluster_.all_running());
}

TEST_F(Maintenance, a_node_that_ignores_sigterm_is_killed_even_if_it_is_paused) {
  start("stop", {"n1"});
  start("pause-one", {"n1"});
  stop("stop");
  stop("pause-one");
  EXPECT_EQ(take_orders(), OrderList({"terminate n1", "pause n1", "kill n1", "start n1"}));
  EXPECT_TRUE(cluster_.all_running());
}

TEST_F(Maintenance, upgrades_reach_every_node_once) {
  for (int i = 0; i < 3; ++i) {
    start("upgrade");
    stop("upgrade");
  }
  for (const NodeName& node : cluster_.nodes()) {
    EXPECT_EQ(std::ranges::count(cluster_.orders, "upgrade " + node), 1) << node;
  }
  EXPECT_TRUE(cluster_.all_running());
}

TEST_F(Maintenance, an_isolated_leader_gets_overlapping_removals_and_all_nodes_return) {
  start("partition-leader");
  take_orders();
  start("leave-isolated", {"all"});
  EXPECT_EQ(take_orders(), OrderList({"ask n2 to remove n1", "ask n2 to remove n3"}));
  EXPECT_EQ(injector_.unsettled(), "n1, n3 have not joined again");
  stop("leave-isolated");
  EXPECT_EQ(take_orders(), OrderList({"cancel 1", "cancel 2"})) << "the leader steps down first";
  injector_.tend(std::chrono::seconds(3));
  EXPECT_EQ(take_orders(), OrderList({"remove n1", "kill n1", "add n1", "start n1", "remove n3",
                                      "kill n3", "add n3", "start n3"}));
  EXPECT_EQ(injector_.unsettled(), "");
}

TEST_F(Maintenance, a_connected_leader_is_asked_for_one_removal_only) {
  start("leave-isolated", {"all"});
  EXPECT_EQ(take_orders().size(), 1U);
}

}  // namespace
}  // namespace faultrig
