// What every shipped lab has, as far as that is seen without running its solutions.
#include <gtest/gtest.h>

#include <filesystem>

#include "campaign/grade/lab.hpp"
#include "campaign/grade/solutions.hpp"
#include "harness/store.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

std::vector<WorkFile> files_below(const fs::path& folder) {
  std::vector<WorkFile> files;
  for (const auto& entry : fs::recursive_directory_iterator(folder.lexically_normal())) {
    if (entry.is_regular_file()) files.push_back({entry.path().string(), read_file(entry.path())});
  }
  return files;
}

TEST(ShippedLabs, have_a_sheet_100_points_and_solutions_whose_changes_fit) {
  const end_to_end::ScratchFolder folder;
  for (const auto& entry : fs::directory_iterator(fs::path(FAULTRIG_SOURCE_DIR) / "labs")) {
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
      EXPECT_NO_THROW(
          changed_files(one, files_below(entry.path() / "solutions" / one.folder), file))
          << one.name;
    }
  }
}

}  // namespace
}  // namespace faultrig
