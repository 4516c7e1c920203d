// What a second `faultrig grade` grades again, and what it takes over.
#include <gtest/gtest.h>

#include "campaign/grade/check_item.hpp"
#include "campaign/grade/kept_grades.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig {
namespace {

constexpr const char* two_items = R"([lab]
name = "small"
seeds = "1..4"
[[program]]
file = "a.py"
command = ["python3", "a.py"]
[run]
workload = "register"
[[item]]
id = "one"
title = "One"
guarantee = "works"
points = 3
[[item]]
id = "two"
guarantee = "works"
points = 4
)";

Grade waiting_grade(const Lab& lab, std::uint64_t work) {
  Grade grade;
  grade.lab = lab.name;
  for (const LabItem& item : lab.items) grade.items.push_back(pending_item_grade(item));
  set_grade_cache_keys(grade, lab, work);
  return grade;
}

Grade judged_grade() {
  Grade grade = waiting_grade(read_lab(two_items, "here"), 7);
  for (ItemGrade& item : grade.items) {
    item.status = ItemStatus::earned;
    item.planned_seeds = item.seeds = 4;
  }
  return grade;
}

std::string edited(std::string text, const std::string& from, const std::string& to) {
  return text.replace(text.find(from), from.size(), to);
}

TEST(KeptGrades, of_an_item_do_not_hold_when_its_script_is_another_one) {
  const end_to_end::ScratchFolder folder;
  const Lab lab = read_lab(std::string(two_items) + "[item.check]\nrules = \"mine.lua\"\n",
                           folder.path().string());
  folder.write("mine.lua", "-- before");
  const Grade before = waiting_grade(lab, 7);
  folder.write("mine.lua", "-- after");
  const Grade after = waiting_grade(lab, 7);
  EXPECT_EQ(after.items.at(0).basis, before.items.at(0).basis);
  EXPECT_NE(after.items.at(1).basis, before.items.at(1).basis);
}

TEST(KeptGrades, hold_while_work_and_lab_are_the_same) {
  Grade grade = waiting_grade(read_lab(two_items, "here"), 7);
  reuse_cached_grades(grade, judged_grade());
  EXPECT_TRUE(grade.is_complete);
  EXPECT_EQ(grade.points(), 7);
  Grade other_work = waiting_grade(read_lab(two_items, "here"), 8);
  reuse_cached_grades(other_work, judged_grade());
  EXPECT_EQ(other_work.ungraded_points(), 7);
}

TEST(KeptGrades, a_changed_lab_judges_what_it_changes) {
  std::string toml = edited(two_items, "points = 3", "points = 5");
  toml = edited(toml, "\"One\"", "\"The first\"");
  Grade grade = waiting_grade(read_lab(toml + "[item.run]\nnodes = 5\n", "here"), 7);
  reuse_cached_grades(grade, judged_grade());
  EXPECT_FALSE(grade.is_complete);
  EXPECT_EQ(grade.items[0].points(), 5);
  EXPECT_EQ(grade.items[0].title, "The first");
  EXPECT_EQ(grade.items[1].status, ItemStatus::waiting);
}

TEST(KeptGrades, do_not_hold_where_time_left_out_seeds_or_nothing_was_decided) {
  Grade earlier = judged_grade();
  earlier.items[0].seeds = 2;
  earlier.items[1].status = ItemStatus::ungraded;
  Grade grade = waiting_grade(read_lab(two_items, "here"), 7);
  reuse_cached_grades(grade, earlier);
  EXPECT_EQ(grade.ungraded_points(), 7);
}

TEST(KeptGrades, see_every_file_of_the_work_but_results) {
  const end_to_end::ScratchFolder folder;
  folder.write("a.py", "1");
  const std::uint64_t before = submission_digest(folder.path());
  std::filesystem::create_directory(folder.path() / "grades");
  folder.write("grades/grades.csv", "x");
  EXPECT_EQ(submission_digest(folder.path()), before);
  folder.write("a.py", "2");
  EXPECT_NE(submission_digest(folder.path()), before);
}

}  // namespace
}  // namespace faultrig
