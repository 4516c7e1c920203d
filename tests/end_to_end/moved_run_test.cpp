// A simulated run of a user's own program replays on another computer: with its project, or
// bundled.
#include <gtest/gtest.h>

#include <filesystem>

#include "harness/store.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig::end_to_end {
namespace {

namespace fs = std::filesystem;

class MovedRun : public testing::Test {
 protected:
  void SetUp() override {
    if (run({"sh", "-c", "command -v python3"}, top_).exit_code != 0) {
      GTEST_SKIP() << "NOT TESTED, it needs python3";
    }
    ASSERT_EQ(faultrig({"init", "python", "ci"}, top_).exit_code, 0);
    fs::create_directory(top_ / "elsewhere");
  }
  void run_in_ci(std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), "run");
    arguments.insert(arguments.end(), {"--backend", "sim", "--nodes", "3", "--duration", "1s",
                                       "--rate", "20", "--faults", "none", "--seed", "1"});
    const Result result = faultrig(arguments, top_ / "ci");
    ASSERT_EQ(result.exit_code, 0) << result.output;
  }
  void expect_same_run(const std::vector<std::string>& arguments, const std::string& folder) {
    const Result result = faultrig(arguments, top_ / folder);
    EXPECT_EQ(result.exit_code, 0) << result.output;
    EXPECT_NE(result.output.find("the same run again"), std::string::npos) << result.output;
  }
  void expect_bundle_replays() {
    ASSERT_EQ(faultrig({"bundle", "runs/latest", "../one.faultrig"}, top_ / "ci").exit_code, 0);
    fs::remove_all(top_ / "ci");
    const Result opened = faultrig({"bundle", "../one.faultrig"}, top_ / "elsewhere");
    ASSERT_EQ(opened.exit_code, 0) << opened.output;
    expect_same_run({"replay", "runs/latest"}, "elsewhere");
  }

  ScratchFolder scratch_;
  fs::path top_ = scratch_.path();
};

TEST_F(MovedRun, finds_its_manifest_above_the_run) {
  run_in_ci({"./target.toml"});
  fs::rename(top_ / "ci", top_ / "my laptop");
  expect_same_run({"replay", "runs/latest"}, "my laptop");
}

TEST_F(MovedRun, finds_the_script_of_a_command) {
  run_in_ci({"python3", "register.py", "--workload", "register"});
  fs::rename(top_ / "ci", top_ / "my laptop");
  expect_same_run({"replay", "runs/latest"}, "my laptop");
}

TEST_F(MovedRun, without_its_project_asks_for_the_target) {
  run_in_ci({"./target.toml"});
  fs::rename(top_ / "ci/runs", top_ / "elsewhere/runs");
  fs::rename(top_ / "ci", top_ / "laptop");
  const Result lost = faultrig({"replay", "runs/latest"}, top_ / "elsewhere");
  EXPECT_EQ(lost.exit_code, 254);
  EXPECT_NE(lost.output.find("--target"), std::string::npos) << lost.output;
  expect_same_run({"replay", "runs/latest", "--target", "../laptop/target.toml"}, "elsewhere");
}

TEST_F(MovedRun, a_bundle_carries_a_manifest_with_its_folder) {
  run_in_ci({"./target.toml"});
  expect_bundle_replays();
}

TEST_F(MovedRun, a_bundle_carries_a_script_with_its_folder) {
  run_in_ci({"python3", "register.py", "--workload", "register"});
  expect_bundle_replays();
}

TEST_F(MovedRun, a_truncated_bundle_leaves_no_run) {
  run_in_ci({"./target.toml"});
  ASSERT_EQ(faultrig({"bundle", "runs/latest", "../one.faultrig"}, top_ / "ci").exit_code, 0);
  fs::resize_file(top_ / "one.faultrig", fs::file_size(top_ / "one.faultrig") - 200);
  EXPECT_EQ(faultrig({"bundle", "../one.faultrig"}, top_ / "elsewhere").exit_code, 254);
  const Result missing = faultrig({"bundle", "two.faultrig"}, top_ / "elsewhere");
  EXPECT_EQ(missing.exit_code, 254);
  EXPECT_NE(missing.output.find("does not exist"), std::string::npos) << missing.output;
  EXPECT_TRUE(fs::is_empty(top_ / "elsewhere/runs"));
}

}  // namespace
}  // namespace faultrig::end_to_end
