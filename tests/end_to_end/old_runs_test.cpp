// Run folders of the first release open in this one, by every command that takes a folder. They are
// stored without numbers of formats; tests/end_to_end/old_runs holds one of each kind.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <fstream>

#include "tests/end_to_end/program_support.hpp"

namespace faultrig::end_to_end {
namespace {

namespace fs = std::filesystem;

struct OldRuns : testing::Test {
  OldRuns() {
    fs::copy(fs::path(FAULTRIG_SOURCE_DIR) / "tests/end_to_end/old_runs", scratch.path() / "runs",
             fs::copy_options::recursive);
  }
  Result call(const std::vector<std::string>& arguments) {
    return faultrig(arguments, scratch.path());
  }
  static bool says(const Result& result, const std::string& words) {
    return result.output.find(words) != std::string::npos;
  }
  ScratchFolder scratch;
};

TEST_F(OldRuns, are_listed_with_their_verdicts) {
  const Result runs = call({"list", "runs"});
  EXPECT_EQ(runs.exit_code, 0);
  EXPECT_TRUE(says(runs, fmt::format("{:<40} valid", "runs/0001-clocks"))) << runs.output;
  EXPECT_TRUE(says(runs, fmt::format("{:<40} invalid", "runs/0002-stale"))) << runs.output;
}

TEST_F(OldRuns, are_judged_alike) {
  // What counts as evidence of a valid run may grow; that nothing wrong was seen may not change.
  for (const char* name : {"runs/0001-clocks", "runs/0003-live"}) {
    const Result sound = call({"check", name});
    EXPECT_TRUE(sound.exit_code == 0 || sound.exit_code == 2) << sound.output;
  }
  const Result stale = call({"check", "runs/0002-stale"});
  EXPECT_EQ(stale.exit_code, 1) << stale.output;
  EXPECT_TRUE(says(stale, "stale read")) << stale.output;
}

TEST_F(OldRuns, have_plans_that_still_run) {
  const Result again = call({"run", "--plan", "runs/0002-stale/plan.toml", "--quiet"});
  EXPECT_TRUE(again.exit_code <= 2) << again.output;
  EXPECT_TRUE(fs::exists(scratch.path() / "runs/0004-stale/verdict.json")) << again.output;
}

// A simulation repeats only on the release that made it.
TEST_F(OldRuns, are_repeated_or_it_is_said_why_not) {
  for (const char* name : {"runs/0001-clocks", "runs/0002-stale"}) {
    const Result again = call({"replay", name});
    EXPECT_TRUE(again.exit_code <= 2) << again.output;
    EXPECT_TRUE(says(again, "only faultrig 0.1.0 can repeat this run")) << again.output;
  }
  const Result smaller = call({"shrink", "runs/0002-stale", "--budget", "5s"});
  EXPECT_TRUE(smaller.exit_code <= 2) << smaller.output;
  const Result live = call({"replay", "runs/0003-live"});
  EXPECT_EQ(live.exit_code, 254);
  EXPECT_TRUE(says(live, "with the same random choices: faultrig run raft_kv")) << live.output;
}

TEST_F(OldRuns, of_a_newer_release_are_refused_by_name) {
  const fs::path folder = scratch.path() / "runs/0002-stale";
  std::ofstream(folder / "verdict.json") << R"({"format":99,"outcome":"splendid"})";
  std::ofstream(folder / "run.json") << R"({"format":99})";
  EXPECT_TRUE(says(call({"list", "runs"}), "of a newer faultrig"));
  const Result again = call({"replay", "runs/0002-stale"});
  EXPECT_EQ(again.exit_code, 254);
  EXPECT_TRUE(says(again, "run.json: format 99 is newer")) << again.output;
  std::ofstream(folder / "plan.toml") << "# faultrig plan, format 99\n[run]\nnew_word = 1\n";
  const Result plan = call({"run", "--plan", "runs/0002-stale/plan.toml"});
  EXPECT_EQ(plan.exit_code, 254);
  EXPECT_TRUE(says(plan, "plan.toml:1:1: format 99 is newer")) << plan.output;
}

}  // namespace
}  // namespace faultrig::end_to_end
