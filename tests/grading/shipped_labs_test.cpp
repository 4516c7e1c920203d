// What every shipped lab has, as far as that is seen without running its solutions.
#include <gtest/gtest.h>

#include <filesystem>

#include "campaign/grade/lab_files.hpp"
#include "campaign/grade/solutions.hpp"
#include "cli/grade/lending.hpp"
#include "harness/store.hpp"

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
  for (const auto& entry : fs::directory_iterator(fs::path(FAULTRIG_SOURCE_DIR) / "labs")) {
    SCOPED_TRACE(entry.path().string());
    const Lab lab = find_lab(entry.path().string(), grading_tools());
    EXPECT_NE(read_file(entry.path() / "task.md").find("faultrig grade " + lab.name),
              std::string::npos);
    EXPECT_TRUE(lab.tests || lab.seeds.size() > lab.public_seeds) << "no hidden seeds";
    int points = 0;
    std::vector<std::string> items;
    for (const LabItem& item : lab.items) {
      points += item.points;
      items.push_back(item.id);
    }
    EXPECT_EQ(points, 100);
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
