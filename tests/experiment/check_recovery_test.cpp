#include "experiment/check_recovery.hpp"

#include <gtest/gtest.h>

namespace faultrig {
namespace {

// Three nodes that were healed at 10 s, and a read that succeeded in 2 ms before that.
struct UnservedRun {
  explicit UnservedRun(const char* error) {
    using std::chrono::seconds;
    record.healed = record.connected = seconds(10);
    record.recovery = RecoveryRecord{seconds(60), false, {}, {}, seconds(10)};
    for (const char* node : {"n1", "n2", "n3"}) record.nodes.push_back({node, "", "", {}, {}});
    for (Operation& operation : operations) operation.f = "read";
    operations[0].outcome = Outcome::ok;
    operations[0].complete_time = std::chrono::milliseconds(2);
    operations[1].outcome = Outcome::fail;
    operations[1].invoke_time = seconds(20);
    operations[1].error = error;
  }
  void kill(std::vector<std::string> nodes) {
    FaultRecord& fault = record.faults.emplace_back();
    fault.kind = "kill-one";
    fault.targets = std::move(nodes);
    fault.order = Value::map({{"fault", "kill-one"}});
  }
  Validity validity() const {
    return check_recovery(record, operations).value_or(Verdict()).validity;
  }

  RunRecord record;
  std::vector<Operation> operations{2};
};

TEST(CheckRecovery, a_starved_host_makes_it_unknown) {
  using std::chrono::seconds;
  UnservedRun run("temporarily-unavailable: no leader");
  RecoveryRecord recovery{seconds(60), false, {}, {}, seconds(10)};
  const auto validity_with = [&](Duration cpu_wait, Duration stalled) {
    recovery.starvation = starvation_during(seconds(60), cpu_wait, stalled);
    run.record.recovery = recovery;
    return run.validity();
  };
  EXPECT_EQ(validity_with(seconds(5), seconds(3)), Validity::invalid);
  EXPECT_EQ(validity_with(seconds(40), {}), Validity::unknown);
  EXPECT_EQ(validity_with({}, seconds(20)), Validity::unknown);
}

TEST(CheckRecovery, an_operator_is_an_excuse_only_if_the_quorum_may_have_been_lost) {
  using std::chrono::seconds;
  UnservedRun run("temporarily-unavailable: no leader");
  run.record.recovery = RecoveryRecord{seconds(60), true, {}, {}, seconds(10)};
  run.kill({"n1"});
  EXPECT_EQ(run.validity(), Validity::invalid);
  run.kill({"n2"});
  EXPECT_EQ(run.validity(), Validity::unknown);
}

TEST(CheckRecovery, a_generator_may_wait_for_a_clock_that_was_set_back) {
  const auto validity_after = [](int offset_ms, const char* workload, const char* error) {
    UnservedRun run(error);
    run.record.plan.target = "./target.toml";
    run.record.plan.workload = workload;
    FaultRecord& fault = run.record.faults.emplace_back();
    fault.family = "clock";
    fault.took_effect = true;
    fault.order = Value::map({{"fault", "clock-jump"}, {"offset_ms", offset_ms}});
    return run.validity();
  };
  EXPECT_EQ(validity_after(120'000, "unique_ids", "crash: status 500"), Validity::unknown);
  EXPECT_EQ(validity_after(120'000, "register", "crash: Clock moved backwards"), Validity::unknown);
  EXPECT_EQ(validity_after(120'000, "register", "crash: status 500"), Validity::invalid);
  EXPECT_EQ(validity_after(20'000, "unique_ids", "crash: status 500"), Validity::invalid);
  EXPECT_EQ(validity_after(-120'000, "unique_ids", "crash: status 500"), Validity::invalid);
}

TEST(CheckRecovery, timeouts_count_only_for_requests_that_used_to_be_fast) {
  UnservedRun run("timed-out: no answer within 1000 ms");
  EXPECT_EQ(run.validity(), Validity::invalid);
  run.operations[0].complete_time = std::chrono::milliseconds(900);
  EXPECT_EQ(run.validity(), Validity::unknown);
}

TEST(CheckRecovery, a_late_restart_is_unknown_if_the_first_start_was_as_slow) {
  using std::chrono::seconds;
  UnservedRun run("not-sent: n3: Connection refused");
  run.record.recovery = RecoveryRecord{seconds(2), false, {}, {"n3"}};
  run.record.ready = seconds(3);
  run.operations[1].node = "n3";
  EXPECT_EQ(run.validity(), Validity::invalid);  // it never came back
  run.operations[1].outcome = Outcome::ok;
  run.operations[1].error.reset();
  EXPECT_EQ(run.validity(), Validity::unknown);
  run.record.ready = seconds(1);
  EXPECT_EQ(run.validity(), Validity::invalid);
}

TEST(CheckCatchUp, only_a_replica_that_has_stopped_is_a_violation) {
  using std::chrono::seconds;
  const auto validity_with = [](std::vector<CatchUpRecord::Replica> behind) {
    RunRecord record;
    record.catch_up =
        CatchUpRecord{seconds(60), seconds(10), seconds(70),
                      CatchUpRecord::Replica{"n1", 500, seconds(9)}, std::move(behind)};
    return check_catch_up(record).value_or(Verdict()).validity;
  };
  EXPECT_EQ(validity_with({}), Validity::valid);
  EXPECT_EQ(validity_with({{"n2", 120, seconds(4)}}), Validity::invalid);
  EXPECT_EQ(validity_with({{"n2", 480, seconds(69)}}), Validity::unknown);
  EXPECT_EQ(validity_with({{"n2", std::nullopt, {}}}), Validity::unknown);
}

TEST(CheckCatchUp, a_replica_may_wait_for_an_operator) {
  using std::chrono::seconds;
  const auto validity_after = [](const char* family, const char* kind,
                                 std::vector<std::string> targets, bool needs_operator) {
    RunRecord record;
    record.plan.target = "./target.toml";
    for (const char* name : {"n1", "n2", "n3"}) record.nodes.emplace_back().name = name;
    record.recovery = RecoveryRecord{seconds(60), needs_operator};
    record.catch_up = CatchUpRecord{seconds(60),
                                    seconds(10),
                                    seconds(70),
                                    CatchUpRecord::Replica{"n1", 500, seconds(9)},
                                    {{"n2", 120, seconds(4)}}};
    FaultRecord& fault = record.faults.emplace_back();
    fault.family = family;
    fault.kind = kind;
    fault.targets = std::move(targets);
    fault.took_effect = true;
    return check_catch_up(record).value_or(Verdict()).validity;
  };
  EXPECT_EQ(validity_after("disk", "disk-flip", {"n2"}, false), Validity::unknown);
  EXPECT_EQ(validity_after("disk", "disk-flip", {"n3"}, false), Validity::invalid);
  EXPECT_EQ(validity_after("disk", "disk-full", {"n2"}, false), Validity::invalid);
  EXPECT_EQ(validity_after("kill", "kill-all", {"n1", "n2", "n3"}, true), Validity::unknown);
  EXPECT_EQ(validity_after("kill", "kill-all", {"n1", "n2", "n3"}, false), Validity::invalid);
  EXPECT_EQ(validity_after("kill", "kill-one", {"n2"}, true), Validity::invalid);
}

}  // namespace
}  // namespace faultrig
