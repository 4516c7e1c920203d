#include <gtest/gtest.h>

#include "harness/errors.hpp"
#include "live/host/child_command.hpp"

namespace faultrig::live {
namespace {

TEST(ChildCommand, returns_the_exit_code_and_what_it_was_asked_to_capture) {
  const std::vector<std::string> command = {"sh", "-c", "echo out; echo err >&2; exit 3"};
  EXPECT_EQ(run_child_process(command, ChildOutput::output).output, "out\n");
  EXPECT_EQ(run_child_process(command, ChildOutput::output_and_errors).output, "out\nerr\n");
  EXPECT_EQ(run_child_process(command, ChildOutput::nothing).exit_code, 3);
  EXPECT_EQ(run_child_process({"sh", "-c", "kill -9 $$"}, ChildOutput::nothing).exit_code, 137);
  EXPECT_EQ(
      run_child_process({"head", "-c", "1000000", "/dev/zero"}, ChildOutput::output).output.size(),
      1'000'000U);
}

TEST(ChildCommand, a_program_that_cannot_start_is_an_error) {
  EXPECT_THROW(run_child_process({"no-such-program"}, ChildOutput::output), EnvironmentError);
  EXPECT_THROW(run_child_process({"/dev/null"}, ChildOutput::nothing), EnvironmentError);
}

}  // namespace
}  // namespace faultrig::live
