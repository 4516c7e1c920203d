#include "live/agent/pod_processes.hpp"

#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>

namespace faultrig::live {
namespace {

TEST(ResumeOnExit, resumes_a_process_when_the_one_that_paused_it_is_killed) {
  const pid_t victim = ::fork();
  ASSERT_GE(victim, 0);
  if (victim == 0) {
    while (true) ::pause();
  }
  const pid_t agent = ::fork();
  if (agent == 0) {
    const ResumeOnExit guard(victim);
    ::kill(victim, SIGSTOP);
    while (true) ::pause();
  }
  int status = 0;
  if (agent > 0) {
    EXPECT_EQ(::waitpid(victim, &status, WUNTRACED), victim);
    EXPECT_TRUE(WIFSTOPPED(status));
    ::kill(agent, SIGKILL);
    ::waitpid(agent, nullptr, 0);
  }
  EXPECT_EQ(::waitpid(victim, &status, WCONTINUED | WNOHANG), victim);
  EXPECT_TRUE(WIFCONTINUED(status));
  ::kill(victim, SIGKILL);
  ::waitpid(victim, nullptr, 0);
}

}  // namespace
}  // namespace faultrig::live
