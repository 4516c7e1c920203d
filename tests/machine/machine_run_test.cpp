// Runs in a virtual machine that repeats, as a user starts them. One machine boots for all of it.
#include <gtest/gtest.h>

#include <filesystem>
#include <iterator>
#include <string>
#include <vector>

#include "harness/store.hpp"
#include "live/node_commands.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig::end_to_end {
namespace {

namespace fs = std::filesystem;

bool is_said(const std::string& words, const Result& result) {
  return result.output.find(words) != std::string::npos;
}

struct MachineRun : testing::Test {
  ScratchFolder scratch;
  void SetUp() override {
    if (live::find_program("qemu-system-x86_64").empty()) {
      GTEST_SKIP() << "NOT TESTED, it needs QEMU: apt-get install qemu-system-x86";
    }
  }
  // Of three nodes, which is enough and quick.
  Result run_raft(const std::vector<std::string>& more) const {
    std::vector<std::string> words = {"run", "raft_kv", "--backend", "machine", "--nodes", "3"};
    words.insert(words.end(), more.begin(), more.end());
    return faultrig(words, scratch.path());
  }
};

TEST_F(MachineRun, one_seed_gives_one_folder) {
  const Result run =
      run_raft({"--seed", "7", "--rate", "60", "--faults", "partition", "--duration", "2s"});
  if (is_said("could not fetch", run)) {
    GTEST_SKIP() << "NOT TESTED, it needs Debian's kernel:\n" << run.output;
  }
  ASSERT_EQ(run.exit_code, 0) << run.output;
  const fs::path folder = scratch.path() / "runs/latest";
  for (const char* name :
       {"plan.toml", "machine.json", "report.html", "nodes/n1/log.txt", "nodes/n3/trace.jsonl"}) {
    EXPECT_TRUE(fs::exists(folder / name)) << name;
  }
  const Result same = faultrig({"replay", "runs/latest"}, scratch.path());
  EXPECT_EQ(same.exit_code, 0) << same.output;
  EXPECT_TRUE(is_said("every file byte for byte", same)) << same.output;
  const Result branch =
      faultrig({"branch", "runs/latest", "--at", "1500ms", "--futures", "1"}, scratch.path());
  EXPECT_EQ(branch.exit_code, 0) << branch.output;
  EXPECT_TRUE(is_said("from 1.500 s on: 0 of 1 futures fail", branch)) << branch.output;
  // Another history is another run.
  std::string history = read_file(folder / "history.jsonl");
  const std::size_t third = history.find('\n', history.find('\n') + 1) + 1;
  history.insert(third + 1, "\"changed\":1,");
  write_file(folder / "history.jsonl", history);
  const Result other = faultrig({"replay", "runs/latest"}, scratch.path());
  EXPECT_EQ(other.exit_code, 2) << other.output;
  EXPECT_TRUE(is_said("line 3 of history.jsonl was\n  {\"changed\":1,", other)) << other.output;
}

// With nothing but the bundle it boots a machine of its own, and that has to be the same one.
TEST_F(MachineRun, a_bundle_repeats_on_another_computer) {
  const Result run = run_raft(
      {"--seed", "3", "--rate", "20", "--faults", "none", "--duration", "1s", "--name", "carried"});
  if (is_said("could not fetch", run)) {
    GTEST_SKIP() << "NOT TESTED, it needs Debian's kernel:\n" << run.output;
  }
  ASSERT_EQ(faultrig({"bundle", "runs/latest"}, scratch.path()).exit_code, 0);
  const auto there = [&](const std::vector<std::string>& words) {
    std::vector<std::string> command = {"env", "XDG_CACHE_HOME=" + (scratch.path() / "x").string(),
                                        program("faultrig")};
    command.insert(command.end(), words.begin(), words.end());
    return end_to_end::run(command, scratch.path());
  };
  const Result opened = there({"bundle", "0001-carried.faultrig", "--runs", "other"});
  ASSERT_EQ(opened.exit_code, 0) << opened.output;
  const Result same = there({"replay", "other/latest"});
  EXPECT_TRUE(is_said("every file byte for byte", same)) << same.output;
}

TEST_F(MachineRun, the_first_seed_that_fails_is_kept) {
  const Result result =
      run_raft({"--until-anomaly", "--bug", "raft-no-fsync", "--faults", "partition-leader,kill",
                "--rate", "50", "--duration", "5s", "--threads", "1", "--quiet"});
  if (is_said("could not fetch", result)) {
    GTEST_SKIP() << "NOT TESTED, it needs Debian's kernel:\n" << result.output;
  }
  EXPECT_EQ(result.exit_code, 1) << result.output;
  EXPECT_TRUE(is_said("INVALID", result)) << result.output;
  EXPECT_TRUE(fs::exists(scratch.path() / "runs/0001-raft_kv/story.txt"));
  // What was tried beside it is gone.
  EXPECT_EQ(std::distance(fs::directory_iterator(scratch.path() / "runs"), {}), 2);
  // All seeds began with one healthy cluster, and so does the repetition.
  const std::string plan = read_file(scratch.path() / "runs/latest/plan.toml");
  EXPECT_NE(plan.find("start = \"healthy\""), std::string::npos) << plan;
  const Result same = faultrig({"replay", "runs/latest"}, scratch.path());
  EXPECT_EQ(same.exit_code, 1) << same.output;
  EXPECT_TRUE(is_said("every file byte for byte", same)) << same.output;
}

TEST_F(MachineRun, a_search_learns_from_what_nodes_log) {
  const Result result = run_raft({"--search", "--seeds", "1..1", "--faults", "partition", "--rate",
                                  "60", "--duration", "2s", "--threads", "1"});
  if (is_said("could not fetch", result)) {
    GTEST_SKIP() << "NOT TESTED, it needs Debian's kernel:\n" << result.output;
  }
  EXPECT_TRUE(is_said(" 0 invalid", result)) << result.output;
  EXPECT_TRUE(is_said(" after 1 run", result)) << result.output;
  EXPECT_FALSE(is_said(" 0 after 1 run", result)) << result.output;
}

}  // namespace
}  // namespace faultrig::end_to_end
