#include <gtest/gtest.h>

#include "targets/kit/paxos/observer.hpp"
#include "targets/paxos_kv/registers.hpp"
#include "tests/targets/scripted_cluster_support.hpp"

namespace faultrig::paxos_kv {
namespace {

using Member = paxos::PaxosNode<Registers>;
constexpr TimerId election = 1;

Value::Map write(std::int64_t value) { return {{"type", "write"}, {"key", 1}, {"value", value}}; }

// A ballot that others have heard of must not be used again for other commands, whatever the power
// does: two promises are enough here, and may come before the proposer's own disk has the ballot.
TEST(PaxosNode, uses_no_ballot_again_after_a_power_failure) {
  paxos_kv::Config config;
  config.first_quorum = 2;
  config.second_quorum = 4;
  ScriptedCluster cluster(
      5, 1, [&] { return std::make_unique<Member>(config); },
      std::make_unique<paxos::PaxosObserver<Registers>>(), "log");
  cluster.set_prompt_disks(false);
  const auto hear = [&](const char* node, const char* type) {
    cluster.deliver("n1", node, type);
    cluster.persist_one(node);
  };

  cluster.fire("n1", election);
  for (const char* node : {"n2", "n3"}) {
    hear(node, "prepare");
    cluster.deliver(node, "n1", "promise");
  }
  cluster.request("c1", "n1", write(1));
  hear("n2", "accept");

  cluster.crash("n1");
  cluster.restart("n1");
  cluster.fire("n1", election);
  cluster.persist_one("n1");
  hear("n5", "prepare");
  cluster.deliver("n5", "n1", "promise");
  cluster.request("c2", "n1", write(2));
  cluster.persist_one("n1");
  for (const char* node : {"n3", "n4", "n5"}) {
    hear(node, "accept");
    cluster.deliver(node, "n1", "accepted");
  }
  EXPECT_EQ(cluster.happenings().back().to_string().substr(0, 11), "c2 write_ok");
  hear("n2", "chosen");
  for (const Violation& violation : cluster.observer().violations()) {
    ADD_FAILURE() << violation.property << ": " << violation.what;
  }
}

TEST(PaxosObserver, says_when_it_is_one_node_that_has_executed_two_commands) {
  BugSet bugs;
  bugs.add(Bug::paxos_no_persist_promise);
  ScriptedCluster cluster(
      1, 1, [&] { return std::make_unique<Member>(paxos_kv::Config{}, bugs); },
      std::make_unique<paxos::PaxosObserver<Registers>>(), "log");
  cluster.set_prompt_disks(false);
  cluster.fire("n1", election);
  cluster.request("c1", "n1", write(1));
  cluster.crash("n1");
  cluster.restart("n1");
  cluster.fire("n1", election);
  cluster.request("c1", "n1", write(2));
  ASSERT_EQ(cluster.observer().violations().size(), 1u);
  EXPECT_EQ(cluster.observer().violations()[0].what,
            "n1 has executed a command in slot 1 and, after a restart, another");
}

}  // namespace
}  // namespace faultrig::paxos_kv
