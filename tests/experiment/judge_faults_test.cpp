// Did the faults do their work? No run that shows nothing looks valid.
#include "experiment/judge.hpp"

#include <gtest/gtest.h>

#include <functional>

#include "harness/faults/fault_catalog.hpp"
#include "tests/expected_text.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;

FaultRecord fault_of(int id, std::string family, std::string kind, bool took_effect) {
  FaultRecord fault;
  fault.id = id;
  fault.family = std::move(family);
  fault.kind = std::move(kind);
  fault.detail = "n2";
  fault.targets = {"n2"};
  fault.started = milliseconds(1'000 * id);
  fault.ended = milliseconds(1'000 * id + 500);
  fault.took_effect = took_effect;
  return fault;
}

// Ended as it should; the last of its faults found nobody to strike.
RunRecord finished_run() {
  RunRecord record;
  record.plan.faults = {"partition", "kill"};
  record.ready = milliseconds(400);
  record.main_ended = milliseconds(10'400);
  record.healed = milliseconds(10'450);
  record.connected = milliseconds(10'600);
  record.recovered = milliseconds(10'900);
  record.ended = milliseconds(11'200);
  record.connectivity.pairs = 70;
  record.faults = {fault_of(1, "kill", "kill-one", true),
                   fault_of(2, "partition", "partition-leader", true),
                   fault_of(3, "partition", "partition-majorities-ring", false)};
  for (const char* name : {"n1", "n2", "n3"}) record.nodes.push_back({name, "", "", {}, {}});
  return record;
}

std::string first_gap(const RunRecord& record) {
  const Verdict verdict = judge_faults(record);
  EXPECT_EQ(verdict.validity, Validity::unknown);
  const auto* inactivity = std::get_if<Inactivity>(&verdict.evidence);
  if (inactivity == nullptr) return "no evidence";
  EXPECT_EQ(verdict.reasons, inactivity->gaps);
  return inactivity->gaps.front();
}

TEST(JudgeFaults, a_fault_without_effect_is_no_gap_while_its_family_had_some) {
  RunRecord record = finished_run();
  ASSERT_FALSE(record.faults.back().took_effect);
  EXPECT_EQ(judge_faults(record).validity, Validity::valid);
}

TEST(JudgeFaults, a_family_that_never_took_effect_is_unknown) {
  RunRecord record = finished_run();
  record.faults[1].took_effect = false;
  EXPECT_TRUE(first_gap(record).starts_with("no partition fault took effect: 2 injected"));
}

TEST(JudgeFaults, a_family_that_never_struck_is_unknown) {
  RunRecord record = finished_run();
  record.plan.faults = {"pause-leader"};
  EXPECT_TEXT(first_gap(record));
  record.plan.faults = {"jam"};
  EXPECT_TRUE(first_gap(record).starts_with("faults of family packet"));
}

TEST(JudgeFaults, the_family_of_a_fault_does_not_depend_on_its_name) {
  RunRecord record = finished_run();
  record.plan.faults = {"wifi"};
  record.faults = {fault_of(1, "packet", "wifi", true)};
  EXPECT_EQ(judge_faults(record).validity, Validity::valid);
  record.faults.front().took_effect = false;
  EXPECT_TRUE(first_gap(record).starts_with("no packet fault took effect: 1 injected"));
  for (const FaultDescription& fault : fault_catalog()) {
    record.plan.faults = {fault.name};
    record.faults = {fault_of(1, fault.family_name(), fault.name, true)};
    EXPECT_EQ(judge_faults(record).validity, Validity::valid) << fault.name;
  }
}

TEST(JudgeFaults, scripted_faults_are_asked_for_too) {
  RunRecord record = finished_run();
  Options step("plan.toml", "nemesis.script");
  step.set("fault", Value("pause-one"));
  record.plan.fault_script = {step};
  EXPECT_TRUE(first_gap(record).starts_with("faults of family pause"));
}

TEST(JudgeFaults, a_swarm_is_unknown_only_when_no_fault_at_all_took_effect) {
  RunRecord record = finished_run();
  record.plan.faults = {"swarm"};
  EXPECT_EQ(judge_faults(record).validity, Validity::valid);
  record.faults[1].took_effect = false;
  EXPECT_EQ(judge_faults(record).validity, Validity::valid) << "another family did";
  for (FaultRecord& fault : record.faults) fault.took_effect = false;
  EXPECT_TRUE(first_gap(record).starts_with("no fault took effect: 3 injected, the last was"));
  record.faults.clear();
  EXPECT_TEXT(first_gap(record));
}

TEST(JudgeFaults, without_faults_there_is_nothing_to_prove) {
  RunRecord record = finished_run();
  record.plan.faults.clear();
  record.faults.clear();
  EXPECT_EQ(judge_faults(record).validity, Validity::valid);
}

TEST(JudgeFaults, the_cause_of_the_first_reason_is_a_value) {
  const auto why = [](const std::function<void(RunRecord&)>& spoil) {
    RunRecord record = finished_run();
    spoil(record);
    return why_unknown(judge_faults(record));
  };
  using enum UnknownCause;
  EXPECT_EQ(why([](RunRecord& r) { r.ready.reset(); }), WhyUnknown{never_ready});
  EXPECT_EQ(why([](RunRecord& r) { r.main_ended.reset(); }), WhyUnknown{cut_short});
  EXPECT_EQ(why([](RunRecord& r) { r.environment_error = RunError{"disk full"}; }),
            WhyUnknown{refused});
  EXPECT_EQ(why([](RunRecord& r) { r.connected.reset(); }), WhyUnknown{disconnected});
  EXPECT_EQ(why([](RunRecord& r) { r.recovered.reset(); }), WhyUnknown{no_recovery});
  EXPECT_EQ(why([](RunRecord& r) { r.nodes[1].down_at_end = "exit 1"; }),
            (WhyUnknown{node_down, "n2"}));
  EXPECT_EQ(why([](RunRecord& r) { r.faults[0].took_effect = false; }),
            (WhyUnknown{fault_without_effect, "kill"}));
  EXPECT_EQ(why([](RunRecord& r) { r.plan.faults.emplace_back("pause"); }),
            (WhyUnknown{fault_missed, "pause"}));
}

TEST(JudgeFaults, every_way_of_not_finishing_is_unknown) {
  const auto gap = [](const std::function<void(RunRecord&)>& spoil) {
    RunRecord record = finished_run();
    spoil(record);
    return first_gap(record);
  };
  EXPECT_EQ(gap([](RunRecord& r) { r.ready.reset(); }), "the target never became ready");
  EXPECT_TEXT(gap([](RunRecord& r) { r.main_ended.reset(); }));
  EXPECT_EQ(gap([](RunRecord& r) { r.interrupted = "SIGINT"; }), "the run was cut short: SIGINT");
  EXPECT_EQ(gap([](RunRecord& r) { r.environment_error = RunError{"disk full"}; }),
            "environment error: disk full");
  EXPECT_EQ(gap([](RunRecord& r) { r.recovered.reset(); }),
            "no final read succeeded after healing, within 20.000 s");
  EXPECT_TEXT(gap([](RunRecord& r) {
                r.connected.reset();
                r.connectivity.broken = {{"n1", "n2", "timed out"}};
              }),
              2);
}

// A run that was cut short claims nothing of what it did not get to.
TEST(JudgeFaults, what_was_not_measured_is_not_claimed) {
  const auto gaps = [](const std::function<void(RunRecord&)>& spoil) {
    RunRecord record = finished_run();
    record.connected.reset();
    record.recovered.reset();
    record.connectivity = {};
    spoil(record);
    return judge_faults(record).reasons;
  };
  EXPECT_TEXT(gaps([](RunRecord& r) { r.interrupted = "interrupted by SIGINT"; }));
  EXPECT_TEXT(gaps([](RunRecord& r) { r.environment_error = RunError{"disk full"}; }), 2);
  EXPECT_TEXT(gaps([](RunRecord& r) {
                for (NodeRecord& node : r.nodes) node.down_at_end = "exit 1";
              }).front(),
              3);
  EXPECT_EQ(gaps([](RunRecord&) {}).size(), 2u);
}

TEST(JudgeFaults, a_node_that_died_and_stays_dead_is_unknown_one_that_runs_again_is_not) {
  RunRecord record = finished_run();
  record.nodes[1].deaths = {"exit 1 at 1.0 s", "exit 1 at 3.2 s"};
  EXPECT_EQ(judge_faults(record).validity, Validity::valid);
  record.nodes[1].down_at_end = "exit 1";
  EXPECT_TEXT(first_gap(record));
  record.nodes[1].deaths.clear();
  record.nodes[1].down_at_end = "stopped";
  EXPECT_EQ(first_gap(record), "node n2 was not running at the end (stopped)");
}

TEST(NamedKinds, must_be_injected_in_a_live_run_of_the_users_system) {
  RunRecord record = finished_run();
  record.plan.target = "./target.toml";
  record.plan.faults = {"partition", "kill-one"};
  EXPECT_EQ(judge_faults(record).validity, Validity::valid);
  record.plan.faults.emplace_back("kill-all");
  EXPECT_EQ(first_gap(record), "kill-all was requested, but the run ended before it was injected");
}

TEST(FaultParameters, get_a_warning_if_no_chosen_kind_has_them) {
  const auto warning = [](const std::string& faults) {
    return unused_fault_parameter(
        read_plan("run.target = 'raft_kv'\nnemesis.pause.percent = 50\nnemesis.faults = " + faults,
                  "plan.toml"));
  };
  EXPECT_EQ(warning("['pause']"),
            "`nemesis.pause.percent` had no effect; add `stall` to the faults");
  EXPECT_EQ(warning("['pause', 'stall']"), "");
}

}  // namespace
}  // namespace faultrig
