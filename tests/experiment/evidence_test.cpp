// No verdict looks better than what the run has shown, and none is unknown by chance.
#include "experiment/evidence.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "experiment/judge.hpp"
#include "experiment/simulated_run.hpp"
#include "workloads/workload.hpp"

namespace faultrig {
namespace {

using std::chrono::seconds;

FaultRecord kill_of(std::vector<std::string> nodes, int from, int to) {
  FaultRecord fault;
  fault.family = "kill";
  fault.kind = "kill-one";
  fault.targets = std::move(nodes);
  fault.started = seconds(from);
  fault.ended = seconds(to);
  fault.took_effect = true;
  return fault;
}

RunPlan register_plan() {
  RunPlan plan;
  plan.name = "test";
  plan.target = "raft_kv";
  plan.workload = "register";
  plan.backend = "sim";
  return plan;
}

struct Observed {
  RunRecord record;
  ServiceRecord service;
};

// Ten seconds on three nodes; n2 was killed for four of them, and everybody answered.
Observed good_run() {
  Observed run;
  RunRecord& record = run.record;
  record.plan.faults = {"kill"};
  record.ready = Time{};
  record.main_ended = seconds(10);
  record.faults = {kill_of({"n2"}, 2, 6)};
  run.service.seconds = 10;
  run.service.served_seconds = 8;
  run.service.kinds = {{"read", {false, 90, 70, 30}}, {"write", {true, 40, 30, 20}}};
  for (const char* node : {"n1", "n2", "n3"}) {
    record.nodes.push_back({node, "", "", {}, {}});
    run.service.nodes[node] = {60, 50};
  }
  return run;
}

std::vector<std::string> gaps(const Observed& run) {
  const Verdict verdict = check_service(run.service, run.record);
  EXPECT_EQ(verdict.validity == Validity::valid, verdict.reasons.empty());
  EXPECT_NE(verdict.validity, Validity::invalid);
  return verdict.reasons;
}

using Reasons = std::vector<std::string>;

TEST(JudgeService, ARunThatTriedEverythingIsValidAndSaysHowMuch) {
  EXPECT_EQ(gaps(good_run()), Reasons{});
  const Observed run = good_run();
  EXPECT_EQ(check_service(run.service, run.record).statistics.front(),
            (std::pair<std::string, std::string>{"seconds with an update", "8 of 10"}));
}

TEST(JudgeService, AKindThatNeverSucceededAfterTheFirstFaultIsAGap) {
  Observed run = good_run();
  run.service.kinds["write"] = {true, 40, 0, 0};
  EXPECT_EQ(gaps(run), Reasons{"no write succeeded after the first fault was injected at 2.000 s"});
  run.record.faults.clear();
  EXPECT_EQ(gaps(run), Reasons{}) << "there was none";
}

TEST(JudgeService, WhatOneKindWritesAnotherMayHaveWritten) {
  Observed run = good_run();
  run.service.kinds["cas"] = {true, 12, 0, 0, 3};
  EXPECT_EQ(gaps(run), Reasons{}) << "there were writes and reads after the fault";
  run.service.kinds["write"] = {true, 40, 0, 0};
  run.service.kinds["cas"] = {true, 12, 0, 0};
  EXPECT_EQ(gaps(run),
            Reasons{"no cas or write succeeded after the first fault was injected at 2.000 s"});
  run.service.kinds["cas"] = {true, 12, 3, 0};
  EXPECT_EQ(gaps(run), Reasons{});
}

TEST(JudgeService, ACasThatMetOtherValuesWasTriedUnlessItAlwaysDoes) {
  Observed run = good_run();
  run.service.kinds["cas"] = {true, 12, 0, 0, 30};
  EXPECT_EQ(gaps(run), Reasons{});
  run.service.kinds["cas"] = {true, 12, 0, 0, 100};
  EXPECT_EQ(gaps(run), Reasons{"no cas succeeded after the first fault was injected at 2.000 s"});
}

TEST(JudgeService, SilenceUnderFaultsIsAGapOnlyWhereAMajorityWasLeft) {
  Observed run = good_run();
  for (auto& [name, kind] : run.service.kinds) kind.under_faults = 0;
  EXPECT_EQ(gaps(run), Reasons{"no operation succeeded while a fault was active, although a "
                               "majority was running and connected for 4.000 s"});
  run.record.faults = {kill_of({"n1", "n2", "n3"}, 2, 6)};
  EXPECT_EQ(gaps(run), Reasons{}) << "it was to stop everybody";
  run.record.faults = {kill_of({"n1"}, 2, 6), kill_of({"n2"}, 2, 5)};
  EXPECT_EQ(gaps(run), Reasons{}) << "a second is too short to tell";
  run.record.faults = {kill_of({"n1"}, 2, 6), kill_of({"n2"}, 2, 3)};
  EXPECT_EQ(gaps(run).size(), 1u);
  FaultRecord ring;
  ring.family = "partition";
  ring.order =
      Value::map({{"links", Value::list({"n1 -> n2", "n2 -> n3", "n3 -> n1", "c1 -> n1"})}});
  ring.started = seconds(2);
  run.record.faults = {ring};
  EXPECT_EQ(gaps(run), Reasons{});
  run.record.nodes.resize(1);
  run.record.faults = {kill_of({"n1"}, 2, 6)};
  run.record.faults.front().kind = "restart";
  EXPECT_EQ(gaps(run), Reasons{}) << "the only node may have been starting";
}

TEST(JudgeService, ANodeThatNeverAnsweredIsAGapUnlessFaultsKeptItAway) {
  Observed run = good_run();
  run.service.nodes["n3"] = {412, 0};
  EXPECT_EQ(gaps(run), Reasons{"n3 never responded, although it was contacted 412 times"});
  run.record.faults.push_back(kill_of({"n3"}, 1, 9));
  EXPECT_EQ(gaps(run), Reasons{});
  run = good_run();
  run.service.nodes.erase("n3");
  EXPECT_EQ(gaps(run), Reasons{}) << "nobody asked it";
}

TEST(JudgeService, ASentinelThatLedItsClientsToThePrimaryIsNoGap) {
  Observed run = good_run();
  run.record.plan.clients = 3;
  run.service.nodes["n3"] = {1, 0};
  const auto verdict_after = [&](ProcessId served, int second) {
    std::vector<Operation> operations(2);
    operations[0].process = 2;
    operations[0].node = "n3";
    operations[0].outcome = Outcome::fail;
    operations[1].process = served;
    operations[1].node = "n1";
    operations[1].outcome = Outcome::ok;
    operations[1].invoke_time = seconds(second);
    return check_service(run.service, run.record, operations).validity;
  };
  EXPECT_EQ(verdict_after(5, 7), Validity::valid) << "the same client, as a new process";
  EXPECT_EQ(verdict_after(1, 7), Validity::unknown) << "another client";
  EXPECT_EQ(verdict_after(5, 11), Validity::unknown) << "final reads may go to any node";
}

TEST(Judge, WhatSawNothingIsUnknown) {
  class Content : public Checker {
   public:
    std::string name() const override { return "content"; }
    Verdict check(const History&, const CheckBudget&) const override {
      Verdict verdict;
      verdict.checker = name();
      verdict.validity = Validity::valid;
      return verdict;
    }
  };
  std::vector<std::unique_ptr<Checker>> checkers;
  checkers.push_back(std::make_unique<Content>());
  const Observed run = good_run();
  Judgement judgement = judge(History(), checkers, {}, &run.record);
  check_evidence(History(), *make_workload(register_plan()).codec, run.record, judgement);
  EXPECT_EQ(judgement.validity, Validity::unknown);
  EXPECT_EQ(judgement.verdicts.front().validity, Validity::unknown);
  EXPECT_EQ(judgement.verdicts.front().reasons, Reasons{"no operation was invoked"});
}

// Writes one after the other, 90 ms apart, of which the first `done` succeed.
History writes(int count, int done) {
  std::vector<Operation> operations;
  for (int i = 0; i < count; ++i) {
    Operation write;
    write.outcome = i < done ? Outcome::ok : Outcome::fail;
    write.invoked_at = std::int64_t{2} * i;
    write.completed_at = write.invoked_at + 1;
    write.f = "write";
    write.input = Value(i);
    write.node = "n1";
    write.invoke_time = std::chrono::milliseconds(90 * i);
    write.complete_time = write.invoke_time;
    operations.push_back(std::move(write));
  }
  return history_of(operations);
}

Reasons doubts(const History& history) {
  Observed run = good_run();
  run.record.faults.clear();
  Judgement judgement;
  check_evidence(history, *make_workload(register_plan()).codec, run.record, judgement);
  return judgement.verdicts.front().reasons;
}

TEST(Judge, NextToNoChangesAreTooLittle) {
  EXPECT_EQ(doubts(writes(100, 100)), Reasons{});
  EXPECT_EQ(doubts(writes(99, 5)), Reasons{}) << "few were tried";
  const Reasons few = doubts(writes(100, 9));
  ASSERT_EQ(few.size(), 1u);
  EXPECT_TRUE(few.front().starts_with("only 9 of 100 updates succeeded, but at least 10 are"));
  const Reasons early = doubts(writes(100, 11));
  ASSERT_EQ(early.size(), 1u);
  EXPECT_TRUE(early.front().starts_with("updates succeeded in only 1 of 10 s, but at least 2 s "));
  EXPECT_EQ(doubts(writes(100, 13)), Reasons{}) << "in two seconds";
}

// Five seconds with one family of faults, as people try it first.
TEST(ShortRuns, AreNotUnknownByChance) {
  const std::string folder = std::string(FAULTRIG_SOURCE_DIR) + "/targets/raft_kv/";
  const TargetManifest manifest = read_manifest_file(folder + "target.toml");
  for (const char* family : {"partition", "kill", "pause"}) {
    RunPlan plan = register_plan();
    plan.nodes = 3;
    plan.duration = seconds(5);
    plan.faults = {family};
    for (std::uint64_t seed = 1; seed <= 25; ++seed) {
      plan.seed = seed;
      const JudgedRun run = simulate(plan, manifest);
      for (const Verdict& verdict : run.judgement.verdicts) {
        EXPECT_EQ(verdict.validity, Validity::valid)
            << family << " seed " << seed << " " << verdict.checker << ": "
            << (verdict.reasons.empty() ? "" : verdict.reasons.front());
      }
    }
  }
}

}  // namespace
}  // namespace faultrig
