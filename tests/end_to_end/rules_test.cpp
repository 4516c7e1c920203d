// Rules and workloads in files, as users have them.
#include <gtest/gtest.h>

#include <fstream>

#include "tests/end_to_end/program_support.hpp"

namespace faultrig::end_to_end {
namespace {

namespace fs = std::filesystem;
using Words = std::vector<std::string>;

void expect_words(const Result& result, const std::string& words) {
  EXPECT_NE(result.output.find(words), std::string::npos) << words << "\n" << result.output;
}

// Raft with goroutines, in which a node may vote twice in a term: clients seldom notice.
class GoRaft : public testing::Test {
 protected:
  void SetUp() override {
    const fs::path source = FAULTRIG_SOURCE_DIR;
    for (const char* file :
         {"kits/go/faultrig.go", "kits/go/turns.go", "tests/end_to_end/go_raft/raft.go",
          "tests/end_to_end/go_raft/target.toml"}) {
      fs::copy(source / file, scratch_.path());
    }
    const Result build = end_to_end::run({"sh", "-c",
                                          "command -v go >/dev/null || exit 77; GO111MODULE=off "
                                          "GOCACHE=\"$PWD/cache\" go build -o raft *.go"},
                                         scratch_.path());
    if (build.exit_code == 77) GTEST_SKIP() << "no go on this machine";
    ASSERT_EQ(build.exit_code, 0) << build.output;
  }

  Result run_it(const Words& more) const {
    Words all = {"run", "./target.toml", "--nodes", "5", "--rate", "30"};
    all.insert(all.end(), more.begin(), more.end());
    return faultrig(all, scratch_.path());
  }
  void expect_two_votes(const Result& result) const {
    EXPECT_EQ(result.exit_code, 1) << result.output;
    expect_words(result, "rule `voted: one candidate per term, node` is broken");
    std::ifstream file(scratch_.path() / "runs/latest/story.txt");
    const std::string story((std::istreambuf_iterator<char>(file)), {});
    EXPECT_NE(story.find(" voted twice in term "), std::string::npos) << story;
  }

  ScratchFolder scratch_;
};

TEST_F(GoRaft, that_votes_twice_is_convicted_in_a_simulation) {
  expect_two_votes(run_it({"--bug", "votes-twice", "--backend", "sim", "--duration", "1s",
                           "--faults", "none", "--seeds", "1..30", "--until-anomaly"}));
  const Result right =
      run_it({"--backend", "sim", "--duration", "2s", "--faults", "none", "--seed", "2"});
  EXPECT_EQ(right.exit_code, 0) << right.output;
}

TEST_F(GoRaft, that_votes_twice_is_convicted_live) {
  // Slow messages make candidates meet.
  expect_two_votes(run_it({"--bug", "votes-twice", "--duration", "5s", "--latency", "40ms",
                           "--attempts", "10", "--seed", "1"}));
}

constexpr const char* workload = R"(
limits = {["answered"] = {least = 0.1}}
function request(client)
  if client.last and client.last.request.type == "write" then return {type = "read", key = 1} end
  return {type = "write", key = 1, value = math.random(1000)}
end
function judge(run)
  for _, operation in ipairs(run.operations) do
    share("answered", operation.outcome == "ok" and 1 or 0, 1)
  end
  accuse("anything", "it happened", run.operations[1])
end)";

TEST(WorkloadInFile, is_kept_by_the_run_and_judges_it_again) {
  const ScratchFolder scratch;
  const fs::path file = scratch.write("mine.lua", workload);
  const Words run = {"run",        "raft_kv", "--backend",  "sim",
                     "--duration", "1s",      "--workload", "./mine.lua"};
  Words one = run;
  one.insert(one.end(), {"--seed", "1"});
  const Result first = faultrig(one, scratch.path());
  EXPECT_EQ(first.exit_code, 1) << first.output;
  expect_words(first, "INVALID: check_history");
  expect_words(first, "Anything: it happened");  // it leads, so it opens as a sentence
  fs::remove(file);
  for (const char* command : {"check", "replay", "shrink"}) {
    const Result again = faultrig({command, "runs/latest"}, scratch.path());
    EXPECT_EQ(again.exit_code, 1) << again.output;
    expect_words(again, "it happened");
  }
}

TEST(WorkloadInFile, has_figures_over_many_seeds) {
  const ScratchFolder scratch;
  std::string text = workload;
  text.erase(text.find("  accuse"), text.find("operations[1])") + 15 - text.find("  accuse"));
  scratch.write("mine.lua", text);
  Words run = {"run",      "raft_kv", "--backend",  "sim",        "--duration", "1s",
               "--faults", "none",    "--workload", "./mine.lua", "--seeds",    "1..3"};
  const Result good = faultrig(run, scratch.path());
  EXPECT_EQ(good.exit_code, 0) << good.output;
  expect_words(good, "answered: ");
  text.replace(text.find("least = 0.1"), 11, "least = 1.1");
  scratch.write("mine.lua", text);
  const Result bad = faultrig(run, scratch.path());
  EXPECT_EQ(bad.exit_code, 1) << bad.output;
  expect_words(bad, "its limit is at least 1.1");
}

TEST(StoredRules, judge_what_the_nodes_of_a_run_logged) {
  const ScratchFolder scratch;
  const Result run = faultrig(
      {"run", "raft_kv", "--backend", "sim", "--duration", "1s", "--faults", "none", "--seed", "1"},
      scratch.path());
  ASSERT_EQ(run.exit_code, 0) << run.output;
  const auto check = [&](const std::string& rules) {
    return faultrig({"check", "runs/latest", "--rules", rules}, scratch.path());
  };
  EXPECT_EQ(check("raft.become_leader: one node per term").exit_code, 0);
  const Result broken = check("raft.become_leader: term never falls; raft.commit: one node");
  EXPECT_EQ(broken.exit_code, 1);
  expect_words(broken, "rule `raft.commit: one node` is broken at");
  const Result silent = check("crowned: one node");
  EXPECT_EQ(silent.exit_code, 2);
  expect_words(silent, "no node logged `crowned`");
  EXPECT_EQ(check("raft.commit: won node").exit_code, 254);
}

TEST(StoredRules, judge_logs_that_no_run_has_left) {
  const ScratchFolder scratch;
  scratch.write("n1.log", "INFO elected in term 3\n");
  scratch.write("n2.log", "INFO started\nINFO elected in term 3\n");
  scratch.write("target.toml",
                "name = \"other\"\nworkloads = [\"echo\"]\n"
                "rules = [\"elected: one node per term\"]\n"
                "[node]\ncommand = [\"other\"]\n"
                "[events]\nelected = 'elected in term (?<term>\\d+)'\n");
  const auto check = [&](std::vector<std::string> logs, const std::string& rules) {
    logs.insert(logs.begin(), "check");
    logs.insert(logs.end(), {"--rules", rules});
    return faultrig(logs, scratch.path());
  };
  const Result broken = check({"n1.log", "n2.log"}, "./target.toml");
  EXPECT_EQ(broken.exit_code, 1);
  expect_words(broken, "n1 at line 1, then n2");
  EXPECT_EQ(check({"n1.log"}, "./target.toml").exit_code, 0);
  EXPECT_EQ(check({"n1.log"}, "elected: one node").exit_code, 2) << "nothing says what to find";
  EXPECT_EQ(check({"n1.log"}, "elected: never").exit_code, 2);
  EXPECT_EQ(check({"n3.log"}, "./target.toml").exit_code, 254);
  std::string utf16 = "\xFF\xFE";
  for (const char c : std::string_view("elected in term 3\r\n")) utf16 += {c, '\0'};
  const std::string with_mark =
      "\uFEFF"
      R"({"event":"elected","term":3})"
      "\r\n";
  for (const std::string& log :
       {utf16, with_mark, std::string("elected in term 2\relected in term 3\r"),
        std::string("elected in term \033[1m3\033[0m\n")}) {
    scratch.write("n2.log", log);
    EXPECT_EQ(check({"n1.log", "n2.log"}, "./target.toml").exit_code, 1) << log;
  }
}

TEST(RulesOverLogs, search_long_lines_and_name_what_they_cannot_read) {
  const ScratchFolder scratch;
  std::ofstream(scratch.path() / "target.toml")
      << "name = 'logged'\nworkloads = ['register']\nnode.command = ['true']\n"
         "rules = ['led: one node per term']\nevents.led = 'leader at term (?<term>\\d+)'\n";
  std::ofstream(scratch.path() / "n1.log") << R"({"event":"led","term":1})"
                                           << "\n";
  const auto check = [&](const std::string& line, const std::string& rules) {
    std::ofstream(scratch.path() / "n2.log") << line << "\n";
    return faultrig({"check", "n1.log", "n2.log", "--rules", rules}, scratch.path());
  };
  EXPECT_EQ(check(std::string(100'000, '.') + " leader at term 1", "./target.toml").exit_code, 1);
  const Result unread = check(R"({"event":"led","term":1,"load":NaN})", "led: one node per term");
  EXPECT_EQ(unread.exit_code, 2) << unread.output;
  expect_words(unread, "skipped 1 event");
}

}  // namespace
}  // namespace faultrig::end_to_end
