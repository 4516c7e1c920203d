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

Result grade_ids(const std::string& command, const std::string& item) {
  const ScratchFolder folder;
  for (const char* name : {"lab", "work"}) fs::create_directory(folder.path() / name);
  folder.write("lab/lab.toml", R"(lab = { name = "ids", seeds = "1..2" }
run = { workload = "unique_ids", duration_ms = 2000, rate = 20 }
[[program]]
file = "ids.py"
kit = "python"
command = ["python3", ")" + command +
                                   R"("]
[[item]]
id = "unique"
points = 10
)" + item);
  folder.write("work/ids.py", R"(import faultrig, itertools
def main(node):
    numbers = itertools.count()
    @node.on("generate")
    def generate(request):
        node.reply(request, {"type": "generate_ok", "id": f"{node.id}-{next(numbers)}"})
faultrig.run(main)
)");
  return faultrig({"grade", "./lab", "work"}, folder.path());
}

TEST(MistakeInLab, neither_gives_nor_costs_points) {
  const auto says = [](const Result& result, const char* text) {
    return result.output.find(text) != std::string::npos;
  };
  EXPECT_TRUE(says(grade_ids("ids.py", "guarantee = 'safe'"), "10 of 10 points"));
  const Result misspelled = grade_ids("id.py", "guarantee = 'safe'");
  EXPECT_TRUE(says(misspelled, "10 not graded")) << misspelled.output;
  EXPECT_TRUE(says(misspelled, "runs `id.py`, but students hand in")) << misspelled.output;
  const Result undisturbed = grade_ids("ids.py", "guarantee = 'durable'");
  EXPECT_TRUE(says(undisturbed, "10 not graded")) << undisturbed.output;
  EXPECT_TRUE(says(undisturbed, "item needs faults")) << undisturbed.output;
  const Result impossible = grade_ids("ids.py", "guarantee = 'safe'\nnemesis.faults = ['leave']");
  EXPECT_EQ(impossible.exit_code, 254) << impossible.output;
  const Result unaimed =
      grade_ids("ids.py", "guarantee = 'safe'\nnemesis.faults = ['partition-leader']");
  EXPECT_TRUE(says(unaimed, "does not set `lab.leader`")) << unaimed.output;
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
