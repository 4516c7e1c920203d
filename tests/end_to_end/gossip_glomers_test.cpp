// What Maelstrom gives its programs beyond messages: names from n0, latency, topologies, total
// availability and the challenges of Gossip Glomers with their targets.
#include <gtest/gtest.h>

#include "tests/end_to_end/maelstrom_support.hpp"

namespace faultrig::end_to_end {
namespace {

TEST_F(Maelstrom, nodes_are_called_from_n0) {
  ProgramRun run("star.py", {"-w", "broadcast", "--nodes", "5"});
  const Result result = run.wait();
  EXPECT_EQ(result.exit_code, 0) << result.output;
  EXPECT_FALSE(run.file("nodes/n0/log.txt").empty());
  EXPECT_TRUE(run.file("nodes/n5/log.txt").empty());
}

// As plans of the first releases name them.
TEST_F(Maelstrom, a_plan_that_names_the_last_node_counts_from_n1) {
  const ScratchFolder scratch;
  const auto plan = scratch.write("plan.toml",
                                  "[run]\nworkload = \"broadcast\"\nnodes = 3\nduration_ms = 3000\n"
                                  "[[nemesis.script]]\nat_ms = 500\nfor_ms = 1000\n"
                                  "fault = \"kill\"\ntargets = [\"n3\"]\n");
  ProgramRun run("broadcast.py", {"--plan", plan.string()});
  const Result result = run.wait();
  EXPECT_LE(result.exit_code, 2) << result.output;
  EXPECT_FALSE(run.file("nodes/n3/log.txt").empty()) << result.output;
}

TEST_F(Maelstrom, every_topology_is_told_and_others_are_refused) {
  for (const char* topology : {"line", "tree4"}) {
    ProgramRun run("flood.py", {"-w", "broadcast", "--topology", topology});
    const Result result = run.wait();
    EXPECT_EQ(result.exit_code, 0) << topology << "\n" << result.output;
  }
  ProgramRun unknown("flood.py", {"-w", "broadcast", "--set", "target.topology=foo"});
  const Result refused = unknown.wait();
  EXPECT_EQ(refused.exit_code, 254);
  expect_said(refused, "unknown topology `foo`");
}

// Three hops of a line of four take 300 ms at least.
TEST_F(Maelstrom, latency_is_that_of_every_link_between_nodes) {
  ProgramRun run("flood.py", {"-w", "broadcast", "--nodes", "4", "--topology", "line", "--latency",
                              "100ms", "--duration", "5s"});
  const Result result = run.wait();
  EXPECT_EQ(result.exit_code, 0) << result.output;
  const Value verdict = run.verdict();
  std::string worst;
  for (const Value& check : verdict.find("checkers")->as_list()) {
    const Value* statistics = check.find("statistics");
    if (statistics != nullptr) worst += statistics->string_or("worst until visible", "");
  }
  ASSERT_FALSE(worst.empty());
  EXPECT_TRUE(worst.ends_with(" s") || std::stod(worst) >= 200) << worst;
}

TEST_F(Maelstrom, total_availability_convicts_a_single_leader) {
  const Words cuts = {"-w",       "unique-ids", "--nodes",        "3",     "--duration", "8s",
                      "--faults", "partition",  "--availability", "total", "--verbose"};
  ProgramRun leader("leader_ids.py", cuts), each("unique_ids.py", cuts);
  const Result violation = leader.wait(), right = each.wait();
  EXPECT_EQ(violation.exit_code, 1) << violation.output;
  expect_said(violation, "requests succeeded, all were required to: missed");
  EXPECT_EQ(right.exit_code, 0) << right.output;
  expect_said(right, "requests succeeded, all were required to: passed");
}

TEST_F(Maelstrom, partitions_bite_where_nodes_never_talk) {
  for (const char* seed : {"1", "2", "3"}) {
    ProgramRun run("unique_ids.py", {"-w", "unique-ids", "--nodes", "3", "--duration", "6s",
                                     "--faults", "partition", "--seed", seed});
    const Result result = run.wait();
    EXPECT_EQ(result.exit_code, 0) << "seed " << seed << "\n" << result.output;
  }
}

TEST_F(Maelstrom, a_challenge_has_its_load_and_judges_its_targets) {
  ProgramRun easy("echo.py", {"--challenge", "1"});
  const Result passed = easy.wait();
  EXPECT_EQ(passed.exit_code, 0) << passed.output;
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
  const char *const duration = "75s", *const rate = "4";  // as many requests, at a rate it can keep
#else
  const char *const duration = "15s", *const rate = "20";
#endif
  // Every message crosses all edges of the grid: more than 20 an operation.
  ProgramRun wasteful("flood.py", {"--challenge", "3e", "--duration", duration, "--rate", rate,
                                   "--set", "workload.quiet_ms=2000"});
  const Result missed = wasteful.wait();
  EXPECT_EQ(missed.exit_code, 1) << missed.output;
  expect_said(missed, "challenge-3e");
  expect_said(missed, "below 20");
  ProgramRun unknown("echo.py", {"--challenge", "7"});
  EXPECT_EQ(unknown.wait().exit_code, 254);
}

}  // namespace
}  // namespace faultrig::end_to_end
