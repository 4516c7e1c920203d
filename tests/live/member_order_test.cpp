// `faultrig_agent members`, which tells a system of a node that joins or leaves it.
#include <gtest/gtest.h>

#include <filesystem>

#include "harness/node/node.hpp"
#include "harness/run/member_log.hpp"
#include "harness/store.hpp"
#include "live/node/member_order.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig::live {
namespace {

class MemberOrderTest : public testing::Test {
 protected:
  MemberOrderTest() {
    std::filesystem::create_directory(folder_.path() / "data");
    order_.folder = folder_.path() / "data";
  }
  end_to_end::Result tell() {
    return end_to_end::run({end_to_end::program("faultrig_agent"), "members", to_text(order_)},
                           folder_.path());
  }
  end_to_end::ScratchFolder folder_;
  MemberOrderThere order_;
};

TEST_F(MemberOrderTest, an_order_survives_its_text) {
  order_.is_new = true;
  order_.marks = {"/a", "/b"};
  order_.request = Value::map({{"type", "add_member"}, {"node", "n1"}});
  order_.peers = {{"n2", "10.0.0.2", 7000}};
  EXPECT_EQ(to_text(member_order_from(to_text(order_))), to_text(order_));
}

TEST_F(MemberOrderTest, a_command_is_tried_until_it_succeeds) {
  order_.command = {"sh", "-c", "echo x >> tries; [ $(wc -l < tries) = 3 ] && echo agreed"};
  const end_to_end::Result result = tell();
  EXPECT_EQ(result.exit_code, 0) << result.output;
  EXPECT_EQ(result.output, "agreed\n");
}

TEST_F(MemberOrderTest, who_joins_anew_has_lost_its_files) {
  write_file(folder_.path() / "data/log", "old");
  write_file(folder_.path() / "set-up", "");
  order_.is_new = true;
  order_.marks = {folder_.path() / "set-up"};
  order_.command = {"ls"};
  EXPECT_EQ(tell().output, std::string(data_reset_line) + "\n" + std::string(joining_file) + "\n");
  EXPECT_FALSE(std::filesystem::exists(folder_.path() / "set-up"));
}

TEST_F(MemberOrderTest, a_command_that_is_not_there_is_an_error) {
  order_.command = {"no-such-program"};
  const end_to_end::Result result = tell();
  EXPECT_NE(result.exit_code, 0);
  EXPECT_NE(result.output.find("no-such-program"), std::string::npos) << result.output;
}

}  // namespace
}  // namespace faultrig::live
