// What every shipped lab has, and that its exact schedules still meet the moments that they aim at.
#include <gtest/gtest.h>

#include <filesystem>

#include "campaign/grade/lab.hpp"
#include "campaign/grade/solutions.hpp"
#include "harness/store.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

std::vector<SolutionFile> files_below(const fs::path& folder) {
  std::vector<SolutionFile> files;
  for (const auto& entry : fs::recursive_directory_iterator(folder.lexically_normal())) {
    if (entry.is_regular_file()) files.push_back({entry.path().string(), read_file(entry.path())});
  }
  return files;
}

TEST(ShippedLabs, have_a_sheet_100_points_and_solutions_whose_changes_fit) {
  const end_to_end::ScratchFolder folder;
  for (const auto& entry : fs::directory_iterator(fs::path(FAULTRIG_SOURCE_DIR) / "labs")) {
    if (!entry.is_directory()) continue;
    SCOPED_TRACE(entry.path().string());
    // The program reads its plans and scripts before it packs them.
    const auto packed = end_to_end::faultrig(
        {"lab", "package", entry.path().string(), "--for-students"}, folder.path());
    EXPECT_EQ(packed.exit_code, 0) << packed.output;
    const Lab lab = read_lab(read_file(entry.path() / "lab.toml"), entry.path().string());
    EXPECT_NE(read_file(entry.path() / "task.md").find("faultrig grade " + lab.name),
              std::string::npos);
    EXPECT_TRUE(lab.tests || fs::exists(entry.path() / "hidden.toml"));
    int points = 0;
    std::vector<std::string> items;
    for (const LabItem& item : lab.items) {
      points += item.points;
      items.push_back(item.id);
    }
    EXPECT_TRUE(lab.tests || points == 100) << points;
    const std::string file = (entry.path() / "solutions.toml").string();
    for (const LabSolution& one : read_solutions(read_file(file), file, items)) {
      EXPECT_NO_THROW(changed_files(one, files_below(entry.path() / "solutions" / one.folder)))
          << one.name;
    }
  }
}

// The first `seeds` give each exact schedule of the items in question one run.
void expect_caught(const std::string& lab, int seeds, const std::vector<std::string>& solutions) {
  const end_to_end::ScratchFolder folder;
  std::vector<std::string> command = {"lab", "check",
                                      (fs::path(FAULTRIG_SOURCE_DIR) / "labs" / lab).string(),
                                      "--seeds", "1.." + std::to_string(seeds)};
  for (const std::string& name : solutions) command.insert(command.end(), {"--solution", name});
  const auto result = end_to_end::faultrig(command, folder.path());
  EXPECT_EQ(result.exit_code, 0) << result.output;
}

TEST(ShippedLabs, bring_out_by_exact_schedules_what_chance_does_not) {
  expect_caught("raft", 8,
                {"figure8", "stale-append-replies", "truncate-always", "no-stepdown-candidate",
                 "timer-reset-stale-append"});
  expect_caught("register", 3, {"answers-while-it-writes-back"});
  expect_caught("lock", 2, {"promise-not-kept"});
}

TEST(ShippedLabs, ask_no_more_of_a_right_raft_than_it_can_do_after_faults) {
  const end_to_end::ScratchFolder folder;
  const fs::path lab = fs::path(FAULTRIG_SOURCE_DIR) / "labs/raft";
  const auto result =
      end_to_end::faultrig({"grade", lab.string(), (lab / "solutions/right").string(), "--item",
                            "recovers", "--seeds", "1..3"},
                           folder.path());
  EXPECT_NE(result.output.find("10 of 10 points"), std::string::npos) << result.output;
}

}  // namespace
}  // namespace faultrig
