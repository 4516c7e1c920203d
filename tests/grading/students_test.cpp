// What students get, and what they must not get.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <set>

#include "campaign/grade/grade_class.hpp"
#include "campaign/grade/lab_files.hpp"
#include "cli/grade/tools.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

Lab shipped_lab(const std::string& name) {
  return find_lab((fs::path(FAULTRIG_SOURCE_DIR) / "labs" / name).string());
}

TEST(Labs, are_named_by_their_folder) {
  const end_to_end::ScratchFolder folder;
  const fs::path file = fs::path(FAULTRIG_SOURCE_DIR) / "labs/register/lab.toml";
  const auto graded = end_to_end::faultrig({"grade", file.string(), "."}, folder.path());
  EXPECT_EQ(graded.exit_code, 254);
  EXPECT_NE(graded.output.find("but a lab is a folder"), std::string::npos) << graded.output;
}

TEST(Starters, run_and_earn_nothing) {
  for (const std::string lab : {"register", "raft", "elections"}) {
    const end_to_end::ScratchFolder folder;
    ASSERT_EQ(
        end_to_end::faultrig({"init", "python", "work", "--lab", lab}, folder.path()).exit_code, 0);
    const auto graded =
        end_to_end::faultrig({"grade", lab, "work", "--seeds", "1..3"}, folder.path());
    EXPECT_NE(graded.output.find(" 0 of 100 points"), std::string::npos) << graded.output;
    EXPECT_EQ(graded.output.find("Traceback"), std::string::npos) << graded.output;
    EXPECT_TRUE(fs::exists(folder.path() / "work/task.md"));
  }
}

TEST(Starters, are_not_replaced_by_the_example_of_a_kit) {
  const end_to_end::ScratchFolder folder;
  ASSERT_EQ(end_to_end::faultrig({"init", "python", "work"}, folder.path()).exit_code, 0);
  const auto graded = end_to_end::faultrig({"grade", "register", "work"}, folder.path());
  EXPECT_NE(graded.output.find(" 0 of 100 points"), std::string::npos) << graded.output;
  EXPECT_NE(graded.output.find("faultrig init python --lab register"), std::string::npos);
  EXPECT_NE(graded.output.find("--secret FILE"), std::string::npos) << graded.output;
}

TEST(Starters, are_optional_and_a_lab_without_one_accepts_the_example) {
  const end_to_end::ScratchFolder folder;
  ASSERT_EQ(end_to_end::faultrig({"init", "python", "work"}, folder.path()).exit_code, 0);
  std::string lab = read_file(fs::path(FAULTRIG_SOURCE_DIR) / "labs/register/lab.toml");
  folder.write("lab.toml", lab.insert(lab.find("\nrequests =") + 1, "# "));
  const auto graded = end_to_end::faultrig(
      {"grade", ".", "work", "--item", "partition", "--seeds", "1..2"}, folder.path());
  EXPECT_NE(graded.output.find("15 of 15 points"), std::string::npos) << graded.output;
}

TEST(Sheets, list_each_item_with_its_points) {
  for (const auto& entry : fs::directory_iterator(fs::path(FAULTRIG_SOURCE_DIR) / "labs")) {
    if (!entry.is_directory()) continue;
    const std::string sheet = read_file(entry.path() / "task.md");
    for (const LabItem& item : read_lab(read_file(entry.path() / "lab.toml"), entry.path()).items) {
      const std::size_t row = sheet.find(fmt::format("| `{}` |", item.id), sheet.find("| item"));
      ASSERT_NE(row, std::string::npos) << entry.path() << " " << item.id;
      const std::string line = sheet.substr(row, sheet.find('\n', row) - row);
      EXPECT_NE(line.find(fmt::format("| {} |", item.points)), std::string::npos) << line;
      if (item.messages == 0) continue;
      EXPECT_NE(line.find(std::to_string(item.messages)), std::string::npos) << line;
    }
  }
}

TEST(CourseSecret, replaces_only_the_hidden_seeds_and_keeps_their_schedules) {
  const end_to_end::ScratchFolder folder;
  const Lab original = shipped_lab("register");
  const auto with_secret = [&](const std::string& secret) {
    Lab lab = original;
    derive_hidden_seeds(lab, folder.write("secret", secret));
    return lab.seeds;
  };
  const auto seeds = with_secret("a secret of one course");
  const auto others = with_secret("a secret of another one");
  EXPECT_EQ(with_secret("a secret of one course\n"), seeds);
  ASSERT_EQ(std::set(seeds.begin(), seeds.end()).size(), original.seeds.size());
  for (std::size_t i = 0; i < seeds.size(); ++i) {
    EXPECT_EQ(seeds[i] == original.seeds[i], i < original.public_seeds);
    EXPECT_EQ(seeds[i] == others[i], i < original.public_seeds);
    for (const LabItem& item : original.items) {
      EXPECT_EQ(item.plan_index(seeds[i]), item.plan_index(original.seeds[i]));
    }
  }
  EXPECT_THROW(with_secret("short"), UsageError);
}

TEST(Advice, for_a_finding_replaces_the_hint_of_the_item) {
  const Lab lab = shipped_lab("register");
  const LabItem& power = *std::ranges::find(lab.items, "power", &LabItem::id);
  const auto hint_for = [&](const std::string& finding) {
    Grade grade;
    ItemGrade& item = grade.items.emplace_back();
    item.id = power.id;
    item.hint = power.hint;
    item.status = ItemStatus::lost;
    item.finding = finding;
    diagnose_mistakes(lab, grade);
    return item.hint;
  };
  EXPECT_EQ(hint_for("linearizable: stale read"), "");
  EXPECT_NE(hint_for("something that the lab does not know"), "");
}

TEST(Advice, blames_the_disk_only_if_the_anomaly_needs_a_restart) {
  const Lab lab = shipped_lab("register");
  const auto advice_on_power = [&](const std::vector<std::string>& lost) {
    Grade grade;
    for (const std::string& id : lost) {
      ItemGrade& item = grade.items.emplace_back();
      item.id = id;
      item.status = ItemStatus::lost;
      item.finding = "linearizable: stale read";
    }
    diagnose_mistakes(lab, grade);
    return grade.items.back().mistake;
  };
  EXPECT_NE(advice_on_power({"kill", "power"}).find("disks"), std::string::npos);
  EXPECT_EQ(advice_on_power({"partition", "power"}).find("disks"), std::string::npos);
}

}  // namespace
}  // namespace faultrig
