// `faultrig lab check`: a right and a wrong solution, with more seeds than students' work gets.
#include <gtest/gtest.h>

#include <filesystem>

#include "harness/store.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;
using end_to_end::Result;

constexpr const char* smallest_lab = R"([lab]
name = "small"
seeds = "1..2"
[[program]]
file = "register.py"
kit = "python"
command = ["python3", "register.py"]
[run]
workload = "register"
nodes = 3
clients = 6
duration_ms = 2500
rate = 40
[workload]
cas_weight = 0
[[item]]
id = "works"
guarantee = "works"
points = 10
[[item]]
id = "slow"
guarantee = "works"
points = 10
[item.sim]
latency_max_us = 5000
)";

constexpr const char* its_solutions = R"toml([[solution]]
name = "right"
[[solution]]
name = "silent"
folder = "right"
replace = "node.reply(request, answer)"
by = "None"
loses = ["works", "slow"]
)toml";

class LabCheck : public ::testing::Test {
 protected:
  LabCheck() {
    fs::create_directories(folder_.path() / "lab/solutions/right");
    folder_.write("lab/lab.toml", smallest_lab);
    folder_.write("lab/solutions.toml", its_solutions);
    folder_.write(
        "lab/solutions/right/register.py",
        read_file(fs::path(FAULTRIG_SOURCE_DIR) / "labs/register/solutions/right/register.py"));
  }

  Result check(const std::vector<std::string>& flags) const {
    std::vector<std::string> command = {"lab", "check", "./lab"};
    command.insert(command.end(), flags.begin(), flags.end());
    return end_to_end::faultrig(command, folder_.path());
  }

  end_to_end::ScratchFolder folder_;
};

TEST_F(LabCheck, tries_right_solutions_with_all_seeds) {
  const Result result = check({"--seeds", "1..5"});
  EXPECT_EQ(result.exit_code, 0) << result.output;
  EXPECT_NE(result.output.find("works: no failure in 5 seeds"), std::string::npos) << result.output;
  EXPECT_NE(result.output.find("grades its 2 solutions as expected"), std::string::npos)
      << result.output;
}

TEST_F(LabCheck, is_done_with_a_wrong_solution_that_has_lost_an_item) {
  const Result result = check({"--seeds", "1..2"});
  EXPECT_EQ(result.exit_code, 0) << result.output;
  EXPECT_NE(result.output.find("silent                   lost works"), std::string::npos)
      << result.output;
  EXPECT_EQ(result.output.find("lost slow"), std::string::npos) << result.output;
}

TEST_F(LabCheck, is_content_with_the_last_item_that_a_wrong_solution_may_lose) {
  folder_.write("lab/lab.toml", std::string(smallest_lab) + R"([[item]]
id = "frugal"
guarantee = "works"
points = 10
disk_kb = 1
)");
  folder_.write("lab/solutions.toml", R"toml([[solution]]
name = "right"
[[solution]]
name = "keeps-all"
folder = "right"
loses = ["works", "frugal"]
)toml");
  const Result result = check({"--seeds", "1..1", "--solution", "keeps-all"});
  EXPECT_EQ(result.exit_code, 0) << result.output;
  EXPECT_NE(result.output.find("lost frugal: seed 1: a node's files took up"), std::string::npos)
      << result.output;
  EXPECT_EQ(check({"--solution", "rihgt"}).exit_code, 254);
}

TEST_F(LabCheck, names_a_wrong_solution_that_loses_nothing) {
  folder_.write("lab/solutions.toml", R"toml([[solution]]
name = "right"
[[solution]]
name = "harmless"
folder = "right"
replace = "    majority = len(node.ids) // 2 + 1"
by = "    majority = len(node.ids)"
loses = ["works", "slow"]
)toml");
  const Result result = check({"--seeds", "1..1"});
  EXPECT_EQ(result.exit_code, 1) << result.output;
  for (const char* item : {"works", "slow"}) {
    const std::string fault =
        "item `" + std::string(item) + "` passes `harmless`, which is an incorrect solution";
    EXPECT_NE(result.output.find(fault), std::string::npos) << result.output;
  }
}

TEST_F(LabCheck, ends_a_run_whose_nodes_flood_the_network) {
  folder_.write("lab/lab.toml", std::string(smallest_lab) + "[limits]\nsent_mb = 1\n");
  folder_.write("lab/solutions.toml", R"toml([[solution]]
name = "right"
[[solution]]
name = "floods"
folder = "right"
replace = "node.ask(peer, body, on_answer)"
by = "node.ask(peer, {**body, 'more': 'x' * 10000}, on_answer)"
loses = ["works"]
)toml");
  const Result result = check({"--seeds", "1..1"});
  EXPECT_EQ(result.exit_code, 0) << result.output;
  EXPECT_NE(result.output.find("lost works: seed 1: nodes sent each other more than 1 MB"),
            std::string::npos)
      << result.output;
}

TEST_F(LabCheck, calls_no_lab_fair_when_the_time_was_up) {
  const Result result = check({"--seeds", "1..500", "--time", "1ms"});
  EXPECT_EQ(result.exit_code, 2) << result.output;
  EXPECT_NE(result.output.find("item `works` was checked with 1 of 500 seeds"), std::string::npos)
      << result.output;
  EXPECT_EQ(result.output.find("as expected"), std::string::npos) << result.output;
}

}  // namespace
}  // namespace faultrig
