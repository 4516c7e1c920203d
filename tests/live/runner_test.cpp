// What happens on a node around its programs: `faultrig_agent live`, as a node runs it.
#include <gtest/gtest.h>

#include "harness/store.hpp"
#include "live/node/node_life.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig::live {
namespace {

class RunnerTest : public testing::Test {
 protected:
  RunnerTest() {
    life_.mark = folder_.path() / "set-up";
    life_.folder = folder_.path();
    life_.setup_within = std::chrono::seconds(60);
    life_.processes = {{"one", {"sh", "-c", "echo hello"}}};
  }
  end_to_end::Result live() {
    return end_to_end::run({end_to_end::program("faultrig_agent"), "live", to_text(life_)},
                           folder_.path());
  }
  end_to_end::ScratchFolder folder_;
  NodeLife life_;
};

TEST_F(RunnerTest, a_life_survives_its_text) {
  life_.files = {{"/a", "x\n\"y\""}};
  life_.setup = {"initdb", "-D", "data"};
  life_.ready = {"true"};
  life_.leader = {"sh", "-c", "exit 1"};
  life_.user = 1000;
  EXPECT_EQ(node_life_from(to_text(life_)), life_);
}

TEST_F(RunnerTest, sets_up_once) {
  const std::string file = folder_.path() / "conf/file";
  life_.files = {{file, "written"}};
  life_.setup = {"sh", "-c", "echo setting up >> log; echo more >> conf/file"};
  const std::string life = "hello\nfaultrig: one ended (exit 0)\n";
  EXPECT_EQ(live().output, "faultrig: setting up\nfaultrig: set up\n" + life);
  EXPECT_EQ(live().output, life);
  EXPECT_EQ(read_file(folder_.path() / "log"), "setting up\n");
  EXPECT_EQ(read_file(file), "writtenmore\n");
}

TEST_F(RunnerTest, does_not_wait_for_what_a_setup_leaves_behind) {
  life_.setup = {"sh", "-c", "sleep 1000 & echo $! > left; echo up"};
  life_.processes = {{"one", {"sh", "-c", "kill $(cat left) && echo it was there"}}};
  EXPECT_EQ(live().output,
            "faultrig: setting up\nsetup | up\nfaultrig: set up\nit was there\n"
            "faultrig: one ended (exit 0)\n");
}

TEST_F(RunnerTest, tells_why_a_node_cannot_be_set_up) {
  life_.setup = {"sh", "-c", "echo no room; exit 3"};
  const end_to_end::Result result = live();
  EXPECT_EQ(result.exit_code, 255);
  EXPECT_NE(result.output.find("setup | no room\n"), std::string::npos) << result.output;
  EXPECT_NE(result.output.find("cannot set up the node: sh ended with 3"), std::string::npos);
}

TEST_F(RunnerTest, ends_with_the_first_of_several_programs) {
  // In a node, the end of its PID namespace kills the server. Here it has to notice by itself.
  life_.processes = {{"server", {"sh", "-c", "echo up; while kill -0 $PPID; do sleep 0.05; done"}},
                     {"helper", {"sh", "-c", "echo down; exit 4"}}};
  const end_to_end::Result result = live();
  EXPECT_EQ(result.exit_code, 4);
  EXPECT_NE(result.output.find("helper | down\n"), std::string::npos) << result.output;
  EXPECT_NE(result.output.find("faultrig: helper ended (exit 4)\n"), std::string::npos);
}

TEST_F(RunnerTest, says_when_the_node_is_ready_and_leads) {
  // It ends when both were said.
  life_.processes = {
      {"one", {"sh", "-c", "until [ -e ready ] && [ -e leader ]; do sleep 0.05; done; sleep 0.5"}}};
  life_.ready = {"sh", "-c", "echo > ready"};
  life_.leader = {"sh", "-c", "echo > leader; echo term 17 it is"};
  const std::string said = live().output;
  EXPECT_NE(said.find("faultrig: ready\n"), std::string::npos) << said;
  EXPECT_NE(said.find("faultrig: leader 17\n"), std::string::npos) << said;
}

TEST_F(RunnerTest, gives_programs_that_refuse_root_another_user) {
  life_.user = 1000;
  life_.processes = {{"one", {"sh", "-c", "id -u; echo > mine"}}};
  EXPECT_EQ(live().output, "1000\nfaultrig: one ended (exit 0)\n");
}

}  // namespace
}  // namespace faultrig::live
