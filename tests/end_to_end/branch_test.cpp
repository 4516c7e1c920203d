// What else could have become of a run, as a user asks it.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "harness/store.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig::end_to_end {
namespace {

struct Branches : testing::Test {
  ScratchFolder scratch;
  Result call(const std::vector<std::string>& arguments) const {
    return faultrig(arguments, scratch.path());
  }
  std::string file(const std::string& name) const { return read_file(scratch.path() / name); }
};

bool tells(const std::string& text, const std::string& words) {
  return text.find(words) != std::string::npos;
}

TEST_F(Branches, the_moment_that_decided_a_run_stands_in_its_story_and_on_its_page) {
  ASSERT_EQ(call({"run", "raft_kv", "--backend", "sim", "--bug", "raft-no-fsync", "--faults",
                  "partition-leader,kill", "--until-anomaly"})
                .exit_code,
            1);
  const Result result = call({"branch", "runs/latest"});
  EXPECT_EQ(result.exit_code, 1) << result.output;
  const std::string words = "depends on fault";
  EXPECT_TRUE(tells(result.output, words)) << result.output;
  EXPECT_TRUE(tells(file("runs/latest/story.txt"), words));
  EXPECT_TRUE(tells(file("runs/latest/report.html"), words));
  EXPECT_TRUE(tells(file("runs/latest/report.html"), "What triggered it"));
  // Asked again, it does not stand there twice.
  EXPECT_EQ(call({"branch", "runs/latest"}).exit_code, 1);
  const std::string story = file("runs/latest/story.txt");
  EXPECT_EQ(story.find(words), story.rfind(words)) << story;
  EXPECT_EQ(call({"replay", "runs/latest"}).exit_code, 1);
}

TEST_F(Branches, a_future_that_ends_otherwise_is_kept_and_repeats) {
  ASSERT_EQ(call({"run", "raft_kv", "--backend", "sim", "--bug", "raft-no-fsync", "--faults",
                  "kill-all", "--until-anomaly"})
                .exit_code,
            1);
  ASSERT_EQ(call({"shrink", "runs/latest"}).exit_code, 1);  // to the fault that it takes
  const Result result = call({"branch", "runs/latest", "--without", "1"});
  EXPECT_EQ(result.exit_code, 0) << result.output;
  EXPECT_TRUE(tells(result.output, "without fault 1: 0 of 10 branches fail")) << result.output;
  EXPECT_TRUE(tells(result.output, "a branch that does not fail:")) << result.output;
  EXPECT_NE(call({"replay", "runs/latest"}).exit_code, 1);
  EXPECT_TRUE(tells(file("runs/latest/plan.toml"), "branch_seed = 1"));
}

TEST_F(Branches, what_cannot_be_asked_is_refused_with_what_can) {
  ASSERT_EQ(call({"run", "raft_kv", "--backend", "sim", "--seed", "1"}).exit_code, 0);
  const std::vector<std::pair<std::vector<std::string>, std::string>> wrong = {
      {{}, "no failure to locate"},
      {{"--at", "99s"}, "outside the period in which clients sent requests"},
      {{"--at", "soon"}, "not a valid duration"},
      {{"--without", "99"}, "no fault with that number"},
      {{"--with", "plague"}, "unknown fault `plague`"}};
  for (const auto& [flags, words] : wrong) {
    std::vector<std::string> command = {"branch", "runs/latest"};
    command.insert(command.end(), flags.begin(), flags.end());
    const Result result = call(command);
    EXPECT_EQ(result.exit_code, 254) << words;
    EXPECT_TRUE(tells(result.output, words)) << result.output;
  }
  EXPECT_EQ(call({"branch", "nowhere"}).exit_code, 254);
}

}  // namespace
}  // namespace faultrig::end_to_end
