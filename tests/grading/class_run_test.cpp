// What becomes of a class whose workers end without a grade.
#include <gtest/gtest.h>

#include <chrono>

#include "campaign/grade/grade_class.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig {
namespace {

const std::string short_class_lab = R"([lab]
name = "small"
[[program]]
file = "register.py"
command = ["python3", "register.py"]
[run]
workload = "register"
[[item]]
id = "works"
guarantee = "works"
points = 10
)";

// Every worker does no more than this script.
Grade grade_by(const std::string& script) {
  const end_to_end::ScratchFolder work;
  ClassOptions options;
  options.time = std::chrono::minutes(5);
  options.make_group = [](unsigned) { return nullptr; };
  options.command_of_worker = [&](const GradingJob&) {
    return std::vector<std::string>{"/bin/sh", "-c", script};
  };
  const Lab lab = read_lab(short_class_lab, work.path().string());
  const auto result = grade_class(lab, {{"work", work.path()}}, options, [](auto, const Grade&) {});
  EXPECT_TRUE(result.grades.at(0).is_complete);
  return result.grades.at(0);
}

TEST(ClassRun, blames_work_that_twice_fills_the_memory_of_its_grader) {
  const Grade grade = grade_by("exit " + std::to_string(flooded_worker_exit));
  EXPECT_EQ(grade.items.at(0).status, ItemStatus::lost);
  EXPECT_EQ(grade.items.at(0).finding, "floods the grader");
  EXPECT_EQ(grade.items.at(0).for_staff.size(), 2u);
}

TEST(ClassRun, blames_no_work_for_a_crash_of_its_grader) {
  EXPECT_EQ(grade_by("kill -SEGV $$").items.at(0).status, ItemStatus::ungraded);
}

TEST(ClassRun, blames_no_work_for_what_the_machine_refused) {
  const Grade grade = grade_by("echo there is no room; exit 3");
  EXPECT_EQ(grade.items.at(0).status, ItemStatus::ungraded);
  ASSERT_EQ(grade.items.at(0).for_staff.size(), 1u);
  EXPECT_EQ(grade.items.at(0).for_staff[0], "there is no room");
}

}  // namespace
}  // namespace faultrig
