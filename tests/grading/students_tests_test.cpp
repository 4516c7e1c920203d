// Students' models in Lua, tried on a system with planted bugs and on the same one without.
#include <gtest/gtest.h>

#include "harness/store.hpp"
#include "reports/grade_results.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig {
namespace {

using end_to_end::Result;
using end_to_end::ScratchFolder;

constexpr const char* lab_with_plan = R"([lab]
name = "models"
seeds = "1..5"
[tests]
target = "raft_kv"
file = "model.lua"
[run]
workload = "register"
nodes = 3
clients = 9
rate = 400
duration_ms = 5000
[nemesis]
faults = ["partition-leader"]
first_ms = 500
interval_ms = 500
duration_ms = 500
[[item]]
id = "reads"
points = 20
bug = "raft-stale-read-from-old-leader"
)";

constexpr const char* right_model = R"(
function initial() return "nil" end
function step(state, operation)
  if operation.f == "write" then return tostring(operation.value) end
  if operation.f == "read" then
    if operation.known and tostring(operation.result) ~= state then return nil end
    return state
  end
  if tostring(operation.value[1]) ~= state then return nil end
  return tostring(operation.value[2])
end
)";

class StudentModels : public ::testing::Test {
 protected:
  StudentModels() {
    std::filesystem::create_directories(folder_.path() / "lab");
    folder_.write("lab/lab.toml", lab_with_plan);
  }

  ItemGrade graded(const std::string& model) const {
    folder_.write("model.lua", model);
    const Result result = end_to_end::faultrig({"grade", "./lab", "model.lua"}, folder_.path());
    EXPECT_EQ(result.exit_code, 0) << result.output;
    const std::filesystem::path file = folder_.path() / "grades/model.lua/grade.json";
    return read_grade_json(read_file(file), file).items.at(0);
  }

  ScratchFolder folder_;
};

TEST_F(StudentModels, that_know_the_object_find_the_bug) {
  EXPECT_EQ(graded(right_model).status, ItemStatus::earned);
}

TEST_F(StudentModels, that_refuse_everything_are_a_false_alarm_that_can_be_looked_at) {
  const std::string refuses =
      "function initial() return 0 end function step(state, operation) return nil end";
  const ItemGrade grade = graded(refuses);
  EXPECT_EQ(grade.finding, "false alarm") << grade.reason;
  EXPECT_EQ(grade.repeat_with, "faultrig grade models . --item reads --seed 1");
  const Result shown = end_to_end::faultrig(
      {"grade", "./lab", ".", "--item", "reads", "--seed", "1"}, folder_.path());
  EXPECT_EQ(shown.exit_code, 1) << shown.output;
}

TEST_F(StudentModels, that_allow_everything_find_nothing) {
  const ItemGrade grade =
      graded("function initial() return 0 end function step(state) return state end");
  EXPECT_EQ(grade.reason, "your tests pass with this bug, in 5 seeds");
}

TEST_F(StudentModels, that_are_broken_say_where) {
  EXPECT_EQ(graded("function initial() return 0 end\nfunction step(state").reason,
            "Your tests cannot be run: model.lua:2: ')' expected near <eof>; docs/models.md "
            "shows how to write one");
  const ItemGrade fails_later =
      graded("function initial() return 0 end\nfunction step() return nothing.here end");
  EXPECT_EQ(fails_later.status, ItemStatus::lost);
  EXPECT_NE(fails_later.story.find("attempt to index a nil value"), std::string::npos)
      << fails_later.story;
}

TEST(Plans, need_not_name_the_target) {
  const ScratchFolder folder;
  folder.write("plan.toml",
               "[run]\nworkload = \"register\"\nrate = 400\nclients = 9\nduration_ms = 5000\n"
               "[nemesis]\nfaults = [\"partition-leader\"]\nfirst_ms = 500\ninterval_ms = 500\n"
               "duration_ms = 500\n");
  const Result result = end_to_end::faultrig(
      {"grade", "raft-tests", "plan.toml", "--item", "reads", "--seeds", "1..5"}, folder.path());
  EXPECT_NE(result.output.find("20 of 20 points"), std::string::npos) << result.output;
}

TEST(Plans, need_no_table_run) {
  const ScratchFolder folder;
  folder.write("plan.toml", "[nemesis]\nfaults = [\"partition-leader\"]\n");
  const Result result = end_to_end::faultrig(
      {"grade", "raft-tests", "plan.toml", "--item", "reads", "--seed", "1"}, folder.path());
  EXPECT_EQ(result.output.find("cannot be run"), std::string::npos) << result.output;
  EXPECT_NE(result.output.find("seed 1"), std::string::npos) << result.output;
}

}  // namespace
}  // namespace faultrig
