// Rules over what nodes log, in simulated runs of a system whose defects are known.
#include "experiment/rule_watch.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "checkers/rules/rule.hpp"
#include "experiment/simulated_run.hpp"
#include "harness/errors.hpp"

namespace faultrig {
namespace {

TargetManifest raft_with_rules(std::vector<std::string> rules) {
  TargetManifest manifest =
      read_manifest_file(std::string(FAULTRIG_SOURCE_DIR) + "/targets/raft_kv/target.toml");
  manifest.rules = std::move(rules);
  return manifest;
}

RunPlan plan_of(std::uint64_t seed) {
  RunPlan plan;
  plan.name = "test";
  plan.target = "raft_kv";
  plan.workload = "register";
  plan.backend = "sim";
  plan.duration = std::chrono::seconds(4);
  plan.rate = 200;
  plan.faults = {"swarm"};
  plan.seed = seed;
  return plan;
}

// `property`: the name of an invariant of the target, or "rule `...`".
bool breaks(const JudgedRun& run, const std::string& property) {
  const auto& broken = run.record.broken_invariants;
  return std::ranges::any_of(broken,
                             [&](const BrokenInvariant& one) { return one.property == property; });
}

const Verdict& inside_of(const JudgedRun& run) {
  return *std::ranges::find(run.judgement.verdicts, "invariants", &Verdict::checker);
}

constexpr const char* one_leader = "raft.become_leader: one node per term";
const std::string broken_leader = std::string("rule `") + one_leader + "`";
constexpr const char* one_vote_rule = "raft.vote_granted: one candidate per term, node";

TEST(RuleWatch, a_rule_sees_what_the_observer_of_the_target_sees) {
  const TargetManifest manifest = raft_with_rules({one_leader});
  int found = 0;
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    RunPlan plan = plan_of(seed);
    EXPECT_FALSE(breaks(simulate(plan, manifest), broken_leader)) << seed;
    plan.bugs = {"raft-double-vote"};
    const JudgedRun run = simulate(plan, manifest);
    EXPECT_EQ(breaks(run, broken_leader), breaks(run, "election-safety")) << seed;
    if (!breaks(run, broken_leader)) continue;
    ++found;
    EXPECT_EQ(run.judgement.validity, Validity::invalid);
  }
  EXPECT_GT(found, 0);
}

TEST(RuleWatch, a_run_is_the_same_whether_somebody_listens_or_not) {
  const JudgedRun alone = simulate(plan_of(7), raft_with_rules({}));
  const JudgedRun watched = simulate(plan_of(7), raft_with_rules({one_leader, one_vote_rule}));
  EXPECT_EQ(alone.record.simulation->digest, watched.record.simulation->digest);
  EXPECT_FALSE(alone.record.rules);
  EXPECT_EQ(watched.record.rules->names, (std::vector<std::string>{one_leader, one_vote_rule}));
}

TEST(RuleWatch, nobody_passes_by_staying_silent) {
  const JudgedRun run =
      simulate(plan_of(1), raft_with_rules({one_leader, "crowned: one node per term"}));
  EXPECT_EQ(inside_of(run).validity, Validity::unknown);
  ASSERT_EQ(inside_of(run).reasons.size(), 1u);
  EXPECT_NE(inside_of(run).reasons.front().find("no node logged `crowned`"), std::string::npos);
}

TEST(RuleWatch, what_must_follow_healing_gets_its_time) {
  const auto after_healing = [](const std::string& rest) {
    const JudgedRun run = simulate(plan_of(3), raft_with_rules({"faultrig.healed: then " + rest}));
    return inside_of(run).validity;
  };
  EXPECT_EQ(after_healing("raft.commit within 5s"), Validity::valid);
  EXPECT_EQ(after_healing("raft.commit within 1ms"), Validity::invalid);
  EXPECT_EQ(after_healing("raft.comit within 5s"), Validity::unknown);
}

struct ReportedRun {
  const char *node, *event;
  int number;
};

// What breaks the rules in the manifest of a bundled target.
std::vector<std::string> broken_by(const std::string& target, const char* field,
                                   const std::vector<ReportedRun>& told) {
  const TargetManifest manifest =
      read_manifest_file(std::string(FAULTRIG_SOURCE_DIR) + "/targets/" + target + "/target.toml");
  RuleJudge judge(read_rules(manifest, RunPlan()), {3, false, std::chrono::seconds(1)});
  for (const auto& [node, event, number] : told) {
    judge.take({node, event, Value::map({{field, number}}), {}});
  }
  std::vector<std::string> names;
  for (const BrokenRule& broken : judge.broken()) names.push_back(broken.rule);
  return names;
}

TEST(RuleWatch, a_view_of_pb_kv_has_one_primary) {
  std::vector<ReportedRun> told = {
      {"n2", "pb.primary", 1}, {"n3", "pb.primary", 2}, {"n2", "pb.primary", 1}};
  EXPECT_TRUE(broken_by("pb_kv", "view", told).empty());
  told.push_back({"n2", "pb.primary", 2});
  EXPECT_EQ(broken_by("pb_kv", "view", told), std::vector<std::string>{"one-primary"});
}

TEST(RuleWatch, a_restart_of_mvcc_kv_finds_what_was_safe) {
  for (const int found : {6, 7, 8}) {
    const std::vector<ReportedRun> told = {{"n1", "mvcc.recover", 0},
                                           {"n1", "mvcc.safe", 5},
                                           {"n1", "mvcc.safe", 7},
                                           {"n2", "mvcc.safe", 3},
                                           {"n1", "mvcc.recover", found}};
    EXPECT_EQ(broken_by("mvcc_kv", "at", told).size(), found < 7 ? 1u : 0u) << found;
  }
}

TEST(RuleWatch, rules_of_the_plan_come_on_top_and_their_place_is_known) {
  TargetManifest manifest = raft_with_rules({one_leader});
  RunPlan plan = plan_of(1);
  plan.rules = " raft ; granted: token grows;";
  EXPECT_EQ(read_rules(manifest, plan).size(), 2 + rules_of("raft").size());
  manifest.rules = {"rafft"};
  manifest.rules_place = {"target.toml", 3, 1};
  try {
    read_rules(manifest, plan);
    FAIL() << "it was understood";
  } catch (const UsageError& error) {
    EXPECT_EQ(error.line, 3);
    EXPECT_NE(error.message.find("`rafft`"), std::string::npos);
  }
}

}  // namespace
}  // namespace faultrig
