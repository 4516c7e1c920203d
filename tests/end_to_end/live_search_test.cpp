// `--search` and `--attempts` on a live backend, as a user starts them.
#include <gtest/gtest.h>

#include <filesystem>
#include <iterator>
#include <string>

#include "checkers/history/json.hpp"
#include "harness/store.hpp"
#include "live/clock/node_clock.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig::end_to_end {
namespace {

struct LiveSearch : testing::Test {
  static bool prints(const Result& result, const std::string& text) {
    return result.output.find(text) != std::string::npos;
  }
  ScratchFolder scratch;
};

TEST_F(LiveSearch, keeps_one_run_of_a_finding_and_its_plan_shows_it_again) {
  scratch.write("load.lua",
                R"(function request(client) return {type = "write", key = 1, value = 1} end
function judge(run) accuse("wrong", "always", run.operations[1]) end
)");
  const Result result =
      faultrig({"run", "raft_kv", "-w", "./load.lua", "--faults", "none", "--duration", "1s",
                "--rate", "20", "--search", "--seeds", "1..2", "--threads", "2"},
               scratch.path());
  ASSERT_EQ(result.exit_code, 1) << result.output;
  EXPECT_TRUE(prints(result, "3 runs: 0 valid, 3 invalid, 0 unknown; 1 distinct finding"))
      << result.output;
  const std::filesystem::path search = scratch.path() / "runs/searches/0001-raft_kv";
  // The page, findings.json and one run. A busy host may cause a warning, which keeps another.
  if (!prints(result, "  warnings ")) {
    EXPECT_EQ(std::distance(std::filesystem::directory_iterator(search), {}), 3);
  }
  const Value stored = parse_json(read_file(search / "findings.json"));
  const std::string folder = stored.find("findings")->as_list().at(0).string_or("folder", "");
  EXPECT_NE(read_file(search / "index.html").find(folder + "/report.html"), std::string::npos);
  EXPECT_TRUE(std::filesystem::equivalent(scratch.path() / "runs/latest", search / folder));
  const Result listed = faultrig({"list", "runs"}, scratch.path());
  EXPECT_TRUE(prints(listed, folder)) << listed.output;
  const Result again =
      faultrig({"run", "--plan", (search / folder / "plan.toml").string()}, scratch.path());
  EXPECT_EQ(again.exit_code, 1) << again.output;
}

TEST_F(LiveSearch, attempts_run_side_by_side_until_one_is_invalid) {
  scratch.write("load.lua",
                R"(function request(client) return {type = "write", key = 1, value = 1} end
function judge(run) accuse("wrong", "always", run.operations[1]) end
)");
  const Result result =
      faultrig({"run", "raft_kv", "-w", "./load.lua", "--faults", "none", "--duration", "1s",
                "--rate", "20", "--attempts", "9000", "--threads", "2"},
               scratch.path());
  EXPECT_EQ(result.exit_code, 1) << result.output;
  EXPECT_TRUE(prints(result, " of 9000 attempts: ")) << result.output;
  EXPECT_TRUE(std::filesystem::exists(scratch.path() / "runs/latest/report.html"));
}

TEST_F(LiveSearch, a_run_with_fast_clocks_and_stalls_records_its_own_time) {
  if (!live::clocks_cannot().empty()) GTEST_SKIP() << "NOT TESTED, " << live::clocks_cannot();
  const Result result =
      faultrig({"run", "raft_kv", "--nodes", "3", "--faults", "stall,partition-one", "--duration",
                "12s", "--rate", "20", "--seed", "1", "--set", "local.speed=3"},
               scratch.path());
  ASSERT_EQ(result.exit_code, 0) << result.output;
  const Value record = parse_json(read_file(scratch.path() / "runs/latest/run.json"));
  const std::int64_t main_phase =
      record.integer_or("main_ended", 0) - record.integer_or("ready", 0);
  EXPECT_GE(main_phase, 12'000'000'000);
  EXPECT_GT(main_phase, 2 * record.find("cpu")->integer_or("elapsed_ns", 0));
  EXPECT_NE(read_file(scratch.path() / "runs/latest/faults.jsonl").find(" stalls"),
            std::string::npos);
}

TEST_F(LiveSearch, stops_at_once_if_the_system_does_not_start) {
  scratch.write("target.toml", R"(name = "broken"
workloads = ["register"]
node.command = ["sh", "-c", "echo no such option; exit 2"]
)");
  const Result result = faultrig({"run", "./target.toml", "--search"}, scratch.path());
  EXPECT_EQ(result.exit_code, 3) << result.output;
  EXPECT_TRUE(prints(result, "its first run, without faults, did not start")) << result.output;
  EXPECT_TRUE(prints(result, "no such option")) << result.output;
}

TEST_F(LiveSearch, a_budget_too_short_for_any_run_is_not_valid) {
  const Result result = faultrig({"run", "raft_kv", "--search", "--budget", "1ms"}, scratch.path());
  EXPECT_EQ(result.exit_code, 2) << result.output;
  EXPECT_EQ(faultrig({"run", "raft_kv", "--search", "--budget", "soon"}, scratch.path()).exit_code,
            254);
  EXPECT_EQ(faultrig({"run", "raft_kv", "--budget", "1m"}, scratch.path()).exit_code, 254);
}

TEST_F(LiveSearch, attempts_vary_the_faults_unless_they_are_named) {
  std::vector<std::string> words = {"run",    "raft_kv",    "--nodes", "3",      "--attempts",
                                    "2",      "--duration", "1s",      "--rate", "50",
                                    "--seed", "1",          "--quiet"};
  const Result varied = faultrig(words, scratch.path());
  EXPECT_TRUE(varied.exit_code == 0 || varied.exit_code == 2) << varied.output;
  EXPECT_NE(read_file(scratch.path() / "runs/0002-raft_kv/plan.toml").find("partition-leader"),
            std::string::npos)
      << varied.output;
  words.insert(words.end(), {"--faults", "none"});
  const Result named = faultrig(words, scratch.path());
  EXPECT_TRUE(prints(named, "attempt 2 of 2")) << named.output;
  EXPECT_FALSE(prints(named, " and faults ")) << named.output;
}

}  // namespace
}  // namespace faultrig::end_to_end
