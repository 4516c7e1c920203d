#include "live/spawn/process_stat.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include <thread>

namespace faultrig::live {
namespace {

TEST(ProcessHandle, holds_a_process) { EXPECT_TRUE(hold_process(::getpid(), "me").is_open()); }

// An engine in another PID namespace names its processes by numbers that mean anything here.
TEST(ProcessHandle, takes_the_number_of_a_thread_for_no_process) {
  std::thread([] {
    EXPECT_NO_THROW(EXPECT_FALSE(hold_process(::gettid(), "a thread").is_open()));
  }).join();
}

}  // namespace
}  // namespace faultrig::live
