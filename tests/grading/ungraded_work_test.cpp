// What becomes of work that this machine cannot run, and of what a killed grader leaves.
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <filesystem>

#include "campaign/grade/grading_folder.hpp"
#include "harness/store.hpp"
#include "reports/grade_results.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;
using end_to_end::faultrig;
using end_to_end::Result;
using end_to_end::ScratchFolder;

// Else the first student would have points, and the others none.
TEST(Submission, whose_language_is_missing_stops_the_grader_before_anybody_is_graded) {
  const ScratchFolder folder;
  for (const char* name : {"lab", "work"}) fs::create_directory(folder.path() / name);
  folder.write("lab/lab.toml", R"([lab]
name = "small"
seeds = "1..2"
[[program]]
file = "register.xyz"
build = ["no-such-compiler", "register.xyz"]
command = ["./register"]
[run]
workload = "register"
[[item]]
id = "works"
title = "It works"
guarantee = "works"
points = 10
)");
  folder.write("work/register.xyz", "begin end");
  const Result stopped = faultrig({"grade", "./lab", "work"}, folder.path());
  EXPECT_EQ(stopped.exit_code, 3) << stopped.output;
  EXPECT_NE(stopped.output.find("`no-such-compiler`, which 1 of 1 submissions needs (work)"),
            std::string::npos)
      << stopped.output;
  EXPECT_FALSE(fs::exists(folder.path() / "grades"));
  // Gradescope shows its results to the student.
  const Result result =
      faultrig({"grade", "./lab", "work", "--gradescope", "results.json"}, folder.path());
  EXPECT_EQ(result.exit_code, 3) << result.output;
  EXPECT_NE(result.output.find("0 of 10 points, 10 not graded"), std::string::npos)
      << result.output;
  const fs::path file = folder.path() / "grades/work/grade.json";
  const Grade grade = read_grade_json(read_file(file), file.string());
  EXPECT_EQ(grade.points(), 0);
  EXPECT_EQ(grade.items.at(0).status, ItemStatus::waiting);
  EXPECT_NE(grade.refusal.find("`no-such-compiler` is not available"), std::string::npos)
      << grade.refusal;
  EXPECT_EQ(grade.for_staff.size(), 1u);
}

TEST(ScratchRooms, of_killed_graders_are_removed_and_no_others) {
  const ScratchFolder folder;
  const char* const usual = std::getenv("TMPDIR");
  const std::string before = usual == nullptr ? "/tmp" : usual;
  ::setenv("TMPDIR", folder.path().c_str(), 1);
  int ends[2];
  ASSERT_EQ(::pipe(ends), 0);
  const pid_t killed = ::fork();
  if (killed == 0) {
    const GradingFolder room;
    (void)!::write(ends[1], "x", 1);
    while (true) ::pause();
  }
  char byte = 0;
  ASSERT_EQ(::read(ends[0], &byte, 1), 1);
  {
    const GradingFolder living;
    EXPECT_TRUE(remove_left_rooms().empty()) << "both have their graders";
    ::kill(killed, SIGKILL);
    ::waitpid(killed, nullptr, 0);
    EXPECT_EQ(remove_left_rooms().size(), 1u);
    EXPECT_TRUE(fs::exists(living.path()));
  }
  EXPECT_TRUE(fs::is_empty(folder.path()));
  ::setenv("TMPDIR", before.c_str(), 1);
  ::close(ends[0]);
  ::close(ends[1]);
}

}  // namespace
}  // namespace faultrig
