// Simulations as a user starts them: found, replayed, shrunk, judged again.
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <sched.h>

#include <csignal>

#include "checkers/history/json.hpp"
#include "harness/store.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig::end_to_end {
namespace {

struct Simulated : testing::Test {
  ScratchFolder scratch;
  Result call(const std::vector<std::string>& arguments) {
    return faultrig(arguments, scratch.path());
  }
  Value json(const std::string& file) { return parse_json(read_file(scratch.path() / file)); }
};

bool said(const Result& result, const std::string& words) {
  return result.output.find(words) != std::string::npos;
}

TEST_F(Simulated, a_bug_is_found_explained_replayed_and_shrunk) {
  const Result found =
      call({"run", "raft_kv", "--backend", "sim", "--bug", "raft-double-vote", "--until-anomaly"});
  EXPECT_EQ(found.exit_code, 1) << found.output;
  EXPECT_TRUE(said(found, "is broken at")) << found.output;
  EXPECT_TRUE(said(found, "`raft-double-vote`: Grant a vote only if")) << found.output;

  const Result replayed = call({"replay", "runs/latest"});
  EXPECT_EQ(replayed.exit_code, 1) << replayed.output;
  EXPECT_TRUE(said(replayed, "the same history byte for byte")) << replayed.output;
  EXPECT_EQ(call({"replay", "runs/latest", "--compare"}).exit_code, 0);

  const Result shrunk = call({"shrink", "runs/latest"});
  EXPECT_EQ(shrunk.exit_code, 1) << shrunk.output;
  EXPECT_TRUE(said(shrunk, "-shrunk/plan.toml")) << shrunk.output;
  EXPECT_EQ(call({"run", "--plan", "runs/latest/plan.toml", "--quiet"}).exit_code, 1);
}

TEST_F(Simulated, what_is_left_of_a_stale_read_fails_the_check_by_itself) {
  const Result found = call({"run", "raft_kv", "--backend", "sim", "--bug",
                             "raft-stale-read-from-old-leader", "--until-anomaly"});
  EXPECT_EQ(found.exit_code, 1);
  EXPECT_EQ(call({"shrink", "runs/latest"}).exit_code, 1);
  EXPECT_EQ(call({"check", "runs/latest/core.jsonl"}).exit_code, 1);
  EXPECT_EQ(call({"check", "runs/latest/core.txt"}).exit_code, 1);
}

// The run ends itself: healed, judged, and the same whenever it is repeated.
TEST_F(Simulated, a_run_stops_at_its_first_certain_violation) {
  const Result stopped =
      call({"run", "raft_kv", "--backend", "sim", "--bug", "raft-stale-read-from-old-leader",
            "--faults", "partition", "--until-anomaly", "--stop-on-anomaly"});
  EXPECT_EQ(stopped.exit_code, 1) << stopped.output;
  EXPECT_TRUE(said(stopped, "ended early")) << stopped.output;
  EXPECT_TRUE(said(stopped, "INVALID: linearizable")) << stopped.output;
  EXPECT_FALSE(json("runs/latest/run.json").find("saw_enough")->as_string().empty());
  const Result replayed = call({"replay", "runs/latest"});
  EXPECT_TRUE(said(replayed, "the same history byte for byte")) << replayed.output;
  const Result clean = call({"run", "raft_kv", "--backend", "sim", "--seed", "1", "--faults",
                             "partition", "--stop-on-anomaly"});
  EXPECT_EQ(clean.exit_code, 0) << clean.output;
  EXPECT_FALSE(said(clean, "ended early")) << clean.output;
}

// What the target promises is what counts, unless a flag says otherwise.
TEST_F(Simulated, a_run_is_held_to_what_its_target_promises) {
  const std::vector<std::string> run = {"run", "causal_kv", "--backend", "sim", "--seed", "2"};
  const auto with = [&](const std::string& promise) {
    std::vector<std::string> arguments = run;
    arguments.insert(arguments.end(), {"--promise", promise});
    return call(arguments);
  };
  const Result causal = call(run);
  EXPECT_EQ(causal.exit_code, 0) << causal.output;
  EXPECT_TRUE(said(causal, "causal-convergence")) << causal.output;
  const Result linearizable = with("linearizable");
  EXPECT_EQ(linearizable.exit_code, 1) << linearizable.output;
  EXPECT_EQ(call({"check", "runs/latest"}).exit_code, 1) << "the stored history judges alike";
  EXPECT_EQ(with("none").exit_code, 0);
  EXPECT_EQ(with("casual").exit_code, 254);
  std::vector<std::string> online = run;
  online.emplace_back("--stop-on-anomaly");
  EXPECT_EQ(call(online).exit_code, 254) << "nothing judges causality while a run goes on";
}

TEST_F(Simulated, the_ladder_tells_of_all_and_of_each_object) {
  const Result run = call({"run", "raft_kv", "--backend", "sim", "--seed", "1", "--faults",
                           "partition", "--set", "workload.cas_weight=0", "--ladder"});
  EXPECT_EQ(run.exit_code, 0) << run.output;
  EXPECT_TRUE(said(run, "strongest model that holds: linearizable")) << run.output;
  EXPECT_TRUE(said(run, "by themselves: linearizable")) << run.output;
}

TEST_F(Simulated, a_check_limit_too_small_is_unknown) {
  const Result result =
      call({"run", "raft_kv", "--backend", "sim", "--seed", "1", "--faults", "partition",
            "--check-limit", "1steps,1KiB", "--set", "workload.distinct=false"});
  EXPECT_EQ(result.exit_code, 2) << result.output;
}

TEST_F(Simulated, clean_seeds_are_valid_and_bound_the_rate) {
  const Result clean = call({"run", "raft_kv", "--backend", "sim", "--seeds", "1..20"});
  EXPECT_EQ(clean.exit_code, 0) << clean.output;
  EXPECT_TRUE(said(clean, "no failure in 20 runs: rate below 14 % (95 % confidence)"))
      << clean.output;
}

TEST_F(Simulated, a_bank_that_loses_money_is_told_in_money_and_shrunk) {
  const Result found = call({"run", "bank_2pc", "--backend", "sim", "--bug",
                             "tpc-abort-after-prepare", "--faults", "partition", "--seed", "1"});
  EXPECT_EQ(found.exit_code, 1) << found.output;
  EXPECT_TRUE(said(found, "A wrong total: ")) << found.output;
  EXPECT_EQ(json("runs/latest/verdict.json").string_or("validity", ""), "invalid");
  EXPECT_EQ(call({"replay", "runs/latest"}).exit_code, 1);
  const Result shrunk = call({"shrink", "runs/latest"});
  EXPECT_EQ(shrunk.exit_code, 1) << shrunk.output;
  EXPECT_EQ(call({"run", "--plan", "runs/latest/plan.toml", "--quiet"}).exit_code, 1);
}

TEST_F(Simulated, the_selftest_says_found_and_leaves_json) {
  const Result result = call({"selftest", "--bug", "raft-no-fsync"});
  EXPECT_EQ(result.exit_code, 0) << result.output;
  EXPECT_TRUE(said(result, "1 of 1 planted bugs found")) << result.output;
  EXPECT_EQ(json("runs/selftest-raft_kv.json").find("bugs")->as_list().size(), 1u);
}

TEST_F(Simulated, every_bundled_target_is_run_and_tests_itself) {
  const Result clean = call({"run", "causal_kv", "--backend", "sim", "--seeds", "1..20"});
  EXPECT_EQ(clean.exit_code, 0) << clean.output;
  const Result found = call({"run", "causal_kv", "--backend", "sim", "--faults", "partition",
                             "--bug", "bcast-no-retry", "--until-anomaly"});
  EXPECT_EQ(found.exit_code, 1) << found.output;
  EXPECT_TRUE(said(found, "INVALID: convergence")) << found.output;
  EXPECT_EQ(call({"replay", "runs/latest"}).exit_code, 1);
  EXPECT_EQ(call({"shrink", "runs/latest"}).exit_code, 1);
  const Result result =
      call({"selftest", "--target", "causal_kv", "--bug", "causal-sequence-reused"});
  EXPECT_EQ(result.exit_code, 0) << result.output;
}

TEST_F(Simulated, words_that_do_not_exist_name_the_nearest) {
  const auto refused = [&](const std::vector<std::string>& arguments, const std::string& words) {
    const Result result = call(arguments);
    EXPECT_EQ(result.exit_code, 254) << result.output;
    EXPECT_TRUE(said(result, words)) << result.output;
  };
  refused({"selftest", "--bug", "raft-no-fsink"}, "did you mean `raft-no-fsync`?");
  refused({"selftest", "--target", "raft_vk"}, "did you mean `raft_kv`?");
  refused({"run", "raft_kv", "--backend", "sin"}, "did you mean `sim`?");
  refused({"run", "raft_kv", "--backend", "sim", "--faults", "swarn"}, "did you mean `swarm`?");
  refused({"run", "raft_kv", "--backend", "sim", "--capture"}, "no packets to capture");
  refused({"run", "raft_kv", "--seeds", "1..5"}, "--backend sim");
  refused({"run", "raft_kv", "--backend", "sim", "--seeds", "5..1"}, "the lower seed first");
  refused({"replay", "nowhere"}, "is not a run folder");
  refused({"shrink", "nowhere"}, "is not a run folder");
}

// Its history has lines that no client wrote: what the clocks showed.
TEST_F(Simulated, a_run_with_wrong_clocks_is_the_same_when_it_is_replayed) {
  EXPECT_EQ(call({"run", "raft_kv", "--backend", "sim", "--seed", "3", "--faults", "clock",
                  "--duration", "5s", "--quiet"})
                .exit_code,
            0);
  const std::string history = read_file(scratch.path() / "runs/latest/history.jsonl");
  ASSERT_NE(history.find("clock-offsets"), std::string::npos);
  const Result replayed = call({"replay", "runs/latest"});
  EXPECT_EQ(replayed.exit_code, 0) << replayed.output;
  EXPECT_TRUE(said(replayed, "the same history byte for byte")) << replayed.output;

  write_file(scratch.path() / "runs/latest/history.jsonl", history.substr(0, history.size() / 2));
  const Result shorter = call({"replay", "runs/latest"});
  EXPECT_EQ(shorter.exit_code, 2) << shorter.output;
  EXPECT_TRUE(said(shorter, "differs from the stored run: line ")) << shorter.output;
}

// A stored run that says it was made by `version`, and whose digest is not what it is here.
struct OldRun : Simulated {
  void store(const std::string& version, bool has_another_digest, const char* field = "version") {
    const std::string file = scratch.path() / "runs/latest/run.json";
    std::string record = read_file(file);
    const auto replace_value = [&](const std::string& key, const std::string& value) {
      const std::size_t at = record.find("\"" + key + "\":\"") + key.size() + 4;
      record.replace(at, record.find('"', at) - at, value);
    };
    replace_value(field, version);
    if (has_another_digest) replace_value("digest", "0123456789abcdef");
    write_file(file, record);
  }
};

TEST_F(OldRun, that_takes_the_same_course_here_is_replayed) {
  EXPECT_EQ(call({"run", "raft_kv", "--backend", "sim", "--seed", "1", "--quiet"}).exit_code, 0);
  store("0.0.9", false);
  const Result replayed = call({"replay", "runs/latest", "--quiet"});
  EXPECT_EQ(replayed.exit_code, 0) << replayed.output;
  EXPECT_TRUE(said(replayed, "was stored by faultrig 0.0.9, and this is ")) << replayed.output;
}

TEST_F(OldRun, that_takes_another_course_here_names_the_release_that_can_repeat_it) {
  EXPECT_EQ(call({"run", "raft_kv", "--backend", "sim", "--seed", "1", "--quiet"}).exit_code, 0);
  store("0.0.9", true);
  const Result replayed = call({"replay", "runs/latest"});
  EXPECT_EQ(replayed.exit_code, 2) << replayed.output;
  EXPECT_TRUE(said(replayed, "only faultrig 0.0.9 can repeat this run")) << replayed.output;
  EXPECT_FALSE(said(replayed, "the replay differs")) << replayed.output;

  // It failed there and does not here.
  write_file(scratch.path() / "runs/latest/verdict.json", R"({"validity":"invalid"})");
  const Result shrunk = call({"shrink", "runs/latest"});
  EXPECT_EQ(shrunk.exit_code, 2) << shrunk.output;
  EXPECT_TRUE(said(shrunk, "only faultrig 0.0.9 can shrink this run")) << shrunk.output;
}

TEST_F(OldRun, of_another_build_of_this_release_names_that_build) {
  EXPECT_EQ(call({"run", "raft_kv", "--backend", "sim", "--seed", "1", "--quiet"}).exit_code, 0);
  store("0123456789ab", true, "build");
  const Result replayed = call({"replay", "runs/latest"});
  EXPECT_EQ(replayed.exit_code, 2) << replayed.output;
  EXPECT_TRUE(said(replayed, "(build 0123456789ab) can repeat this run")) << replayed.output;
}

TEST_F(Simulated, a_program_takes_arguments_before_and_after_two_dashes) {
  ASSERT_EQ(call({"init", "python"}).exit_code, 0);
  const Result result =
      call({"run", "python3", "register.py", "-w", "register", "--backend", "sim", "--nodes", "3",
            "--duration", "2s", "--rate", "40", "--seed", "1", "--", "--password", "Tulip4711"});
  EXPECT_EQ(result.exit_code, 0) << result.output;
  const std::string plan = read_file(scratch.path() / "runs/latest/plan.toml");
  EXPECT_NE(plan.find("--password {secret:FAULTRIG_RUN_TARGET@"), std::string::npos) << plan;
}

TEST_F(Simulated, lua_files_may_be_in_another_folder_whose_name_has_a_space) {
  std::filesystem::create_directory(scratch.path() / "my lua");
  scratch.write("my lua/rules.lua",
                R"(rule("quiet", {"raft.become_leader"}, function(event) end))");
  scratch.write("my lua/load.lua", R"(
function request(client)
  if client.number % 2 == 0 then return {type = "read", key = 1} end
  return {type = "write", key = 1, value = math.random(1000)}
end
function check_history(run) end)");
  const Result result =
      call({"run", "raft_kv", "--backend", "sim", "--seed", "3", "--duration", "3s", "--faults",
            "none", "--rules", "my lua/rules.lua", "-w", "my lua/load.lua"});
  EXPECT_EQ(result.exit_code, 0) << result.output;
  std::filesystem::remove_all(scratch.path() / "my lua");
  EXPECT_EQ(call({"replay", "runs/latest"}).exit_code, 0);
}

// One run of this plan takes a minute at least, and shrinking it hours.
TEST_F(Simulated, shrinking_ends_at_the_first_interruption) {
  ASSERT_EQ(call({"run", "raft_kv", "--backend", "sim", "--bug", "raft-double-vote",
                  "--until-anomaly", "--quiet"})
                .exit_code,
            1);
  std::string plan = read_file(scratch.path() / "runs/latest/plan.toml");
  const std::string duration = "duration_ms = ";
  const std::size_t at = plan.find(duration) + duration.size();
  plan.replace(at, plan.find('\n', at) - at, "36000000");
  write_file(scratch.path() / "runs/latest/plan.toml", plan);

  Background shrink({program("faultrig"), "shrink", "runs/latest", "--budget", "1h"},
                    scratch.path());
  while (!handles(shrink.pid(), SIGINT)) sched_yield();
  shrink.signal(SIGINT);
  const Result result = shrink.wait();
  EXPECT_EQ(result.exit_code, 130) << result.output;
  EXPECT_TRUE(said(result, "interrupted by SIGINT before the failure was reproduced"))
      << result.output;

  const Result late = call({"shrink", "runs/latest", "--budget", "1ms"});
  EXPECT_EQ(late.exit_code, 2) << late.output;
  EXPECT_TRUE(said(late, "the budget ended before the failure was reproduced")) << late.output;
}

}  // namespace
}  // namespace faultrig::end_to_end
