// Workloads in a file, in simulated runs of a bundled system.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "checkers/lua/lua_script.hpp"
#include "experiment/simulated_run.hpp"
#include "harness/errors.hpp"
#include "workloads/lua/scripted_checker.hpp"

namespace faultrig {
namespace {

constexpr const char* asks = R"(
local written = 0
function request(client)
  if math.random(2) == 1 then return {type = "read", key = 1} end
  written = written + 1
  return {type = "write", key = 1, value = written}
end
)";

class ScriptedWorkload : public testing::Test {
 protected:
  void SetUp() override {
    bring_lua_scripts();
    std::string pattern = std::filesystem::temp_directory_path() / "faultrig_workload_XXXXXX";
    folder_ = ::mkdtemp(pattern.data());
  }
  void TearDown() override { std::filesystem::remove_all(folder_); }

  RunPlan plan_of(const std::string& script, std::uint64_t seed = 1) const {
    std::ofstream(folder_ / "mine.lua") << script;
    RunPlan plan;
    plan.name = "test";
    plan.target = "raft_kv";
    plan.backend = "sim";
    plan.duration = std::chrono::seconds(2);
    plan.rate = 100;
    plan.clients = 4;
    plan.faults = {"kill"};
    plan.seed = seed;
    plan.workload = "mine.lua";
    plan.places["run.workload"] = {(folder_ / "plan.toml").string(), 7, 1};
    return plan;
  }
  JudgedRun run(const std::string& script, std::uint64_t seed = 1) const {
    return simulate(plan_of(script, seed), manifest_);
  }
  std::string refusal(const std::string& script) const {
    try {
      read_workload(plan_of(script));
    } catch (const UsageError& error) {
      return error.what();
    }
    return "";
  }

  std::filesystem::path folder_;
  TargetManifest manifest_ =
      read_manifest_file(std::string(FAULTRIG_SOURCE_DIR) + "/targets/raft_kv/target.toml");
};

const Verdict& verdict_of(const JudgedRun& run, std::string_view checker) {
  return *std::ranges::find(run.judgement.verdicts, checker, &Verdict::checker);
}

TEST_F(ScriptedWorkload, sees_requests_answers_times_and_nodes) {
  const JudgedRun judged = run(std::string(asks) + R"(
function judge(run)
  local reads = 0
  for number, operation in ipairs(run.operations) do
    assert(operation.number == number and operation.request.key == 1)
    assert(not operation.ended or operation.ended >= operation.started)
    assert(operation.node:match("^n[1-5]$"))
    if operation.type == "read" and operation.outcome == "ok" then
      assert(operation.reply.value and not operation.reply.type and not operation.request.value)
      reads = reads + 1
    end
  end
  assert(reads > 0 and #run.nodes == 5 and run.healed <= run.ended)
end)");
  EXPECT_EQ(verdict_of(judged, "judge").validity, Validity::valid)
      << verdict_of(judged, "judge").reasons.front();
  EXPECT_EQ(judged.judgement.validity, Validity::valid);
}

TEST_F(ScriptedWorkload, knows_what_the_nemesis_did_to_whom_and_when) {
  const JudgedRun judged = run(std::string(asks) + R"(
function judge(run)
  assert(#run.faults > 0)
  for _, fault in ipairs(run.faults) do
    assert(fault.family == "kill" and fault.took_effect)
    for _, node in ipairs(fault.nodes) do
      assert(struck(node, fault.started))
      assert(not struck(node, run.healed + 1, run.ended))
      assert(not struck("n9", 0, run.ended))
    end
    assert(only_down(fault.started - 0.001, fault.started) == nil)
  end
  local first = run.faults[1]
  assert(first.kind == "restart" or only_down(first.started, first.started) == #first.nodes)
  assert(only_down(run.healed + 1, run.ended) == 0)
end)");
  EXPECT_EQ(verdict_of(judged, "judge").validity, Validity::valid)
      << verdict_of(judged, "judge").reasons.front();
}

TEST_F(ScriptedWorkload, accuses_with_the_operations_that_show_it) {
  const JudgedRun judged = run(std::string(asks) + R"(
function judge(run)
  accuse("third", "it came", run.operations[3], run.operations[1])
end)");
  const Verdict& verdict = verdict_of(judged, "judge");
  EXPECT_EQ(verdict.validity, Validity::invalid);
  const auto& finding = std::get<BrokenProperties>(verdict.evidence).findings.at(0);
  EXPECT_EQ(finding.property, "third");
  EXPECT_EQ(finding.operations.at(0), judged.history.operations()[0]);
  EXPECT_EQ(finding.operations.at(1), judged.history.operations()[2]);
}

TEST_F(ScriptedWorkload, is_the_same_for_the_same_seed_and_no_other) {
  const std::string script = std::string(asks) + "function judge(run) end";
  const auto digest = [&](std::uint64_t seed) {
    return run(script, seed).record.simulation->digest;
  };
  EXPECT_EQ(digest(1), digest(1));
  EXPECT_NE(digest(1), digest(2));
}

TEST_F(ScriptedWorkload, tells_a_client_how_its_last_request_ended) {
  const JudgedRun judged = run(R"(
function request(client)
  local last = client.last
  if last and last.outcome == "ok" and last.request.type == "write" then
    assert(next(last.reply) == nil and client.node == "n" .. (client.number - 1) % 5 + 1)
    return {type = "read", key = client.number}
  end
  return {type = "write", key = client.number, value = client.time}
end
function judge(run) end)");
  EXPECT_EQ(verdict_of(judged, "workload").validity, Validity::valid);
  EXPECT_TRUE(std::ranges::any_of(judged.history.operations(), [](const Operation& one) {
    return one.f == "read" && one.outcome == Outcome::ok;
  }));
}

TEST_F(ScriptedWorkload, that_fails_leaves_the_run_unknown_and_finished) {
  const std::string has_checker = "\nfunction judge(run) end";
  const JudgedRun asked = run("function request(client)\n  return client.x.y\nend" + has_checker);
  EXPECT_EQ(verdict_of(asked, "workload").validity, Validity::unknown);
  EXPECT_NE(verdict_of(asked, "workload").reasons.front().find("mine.lua:2: "), std::string::npos);
  EXPECT_TRUE(asked.record.ended);
  const JudgedRun judged = run(std::string(asks) + "function judge(run) error('so') end");
  EXPECT_EQ(verdict_of(judged, "judge").validity, Validity::unknown);
  EXPECT_NE(verdict_of(judged, "judge").reasons.front().find(": so"), std::string::npos);
  EXPECT_EQ(run(asks).judgement.validity, Validity::unknown) << "nobody judged an answer";
}

TEST_F(ScriptedWorkload, measures_and_one_run_convicts_nobody) {
  const JudgedRun judged = run(std::string(asks) + R"(
limits = {answered = {least = 2}}
function judge(run)
  for _, operation in ipairs(run.operations) do
    share("answered", operation.outcome == "ok" and 1 or 0, 1)
  end
end)");
  EXPECT_EQ(judged.figures.at("answered").whole,
            static_cast<double>(judged.history.operations().size()));
  EXPECT_EQ(verdict_of(judged, limits_verdict).validity, Validity::unknown);
  EXPECT_EQ(judge_limits(judged.figures, judged.limits, false).validity, Validity::invalid);
}

TEST_F(ScriptedWorkload, that_cannot_be_read_is_refused_with_its_place) {
  EXPECT_NE(refusal("x = 1").find("no function `request(client)`"), std::string::npos);
  EXPECT_EQ(refusal("function request(\n = ").find("mine.lua:2:1: "), 0u);
  EXPECT_NE(refusal(std::string(asks) + "limits = {a = 7}").find("{most = 2}"), std::string::npos);
  RunPlan plan = plan_of(asks);
  plan.workload = "other.lua";
  EXPECT_THROW(read_workload(plan), UsageError);
}

TEST_F(ScriptedWorkload, a_script_that_stops_asking_does_not_fail_the_progress_check) {
  const auto progress_with = [&](const std::string& line) {
    RunPlan plan = plan_of("local n = 0\nfunction request(client)\n n = n + 1\n" + line +
                           "\n return {type = 'write', key = 1, value = n}\nend\n");
    plan.faults.clear();
    plan.progress = std::chrono::seconds(3);
    return verdict_of(simulate(plan, manifest_), "progress").validity;
  };
  EXPECT_EQ(progress_with(""), Validity::valid);
  EXPECT_EQ(progress_with("if n > 150 then return nil end"), Validity::unknown);
  EXPECT_EQ(progress_with("if n == 150 then return client.lsat.reply end"), Validity::unknown);
  EXPECT_EQ(progress_with("if n > 150 then return {type = 'nonsense'} end"), Validity::unknown);
  EXPECT_EQ(progress_with("if n > 150 then return {type = 'read', key = 9} end"), Validity::valid);
}

}  // namespace
}  // namespace faultrig
