// How long a program is waited for: by what it does, not by the clock.
#include "live/stepped/program_process.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <csignal>
#include <string>
#include <thread>

#include "live/stepped/process_tree.hpp"
#include "live/stepped/stepped_node.hpp"
#include "live/stepped/timeouts.hpp"
#include "live/stepped/wake_ups.hpp"

namespace faultrig::live {
namespace {

using std::chrono::milliseconds;

// What a shell script answers to one line, or what is said of it.
class Asked {
 public:
  explicit Asked(const std::string& script) : process_({"sh", "-c", script}) {
    std::signal(SIGPIPE, SIG_IGN);
  }
  std::string answer(milliseconds timeouts) {
    try {
      process_.send_request("question\n", {timeouts, timeouts});
      return std::string(process_.read_line());
    } catch (const ProgramHangs& error) {
      return error.what();
    }
  }
  // To all of its processes.
  void signal(int number) const {
    for (const auto& [process, line] : process_tree_of({process_.pid()})) {
      if (process != process_.pid()) ::kill(process, number);
    }
  }

 private:
  PeriodicInterrupts wake_ups_;
  ProgramProcess process_;
};

TEST(ProgramProcess, one_that_sleeps_is_not_waited_for) {
  EXPECT_EQ(Asked("read x; sleep 1000").answer(milliseconds(500)),
            "it took too long: 0.5 s of sleep, and no answer");
  EXPECT_EQ(
      Asked("read x; while true; do echo dots >&2; sleep 0.4; done").answer(milliseconds(500)),
      "it took too long: 0.5 s of sleep, and no answer; its last words: dots");
}

TEST(ProgramProcess, one_that_computes_without_end_is_not_waited_for) {
  const std::string said = Asked("read x; while true; do :; done").answer(milliseconds(300));
  EXPECT_TRUE(said.starts_with("it took too long: ")) << said;
  EXPECT_TRUE(said.ends_with(" s of computing, and no answer")) << said;
}

// Stopped, as a machine does that has no time for it: it neither sleeps nor computes.
TEST(ProgramProcess, one_that_gets_no_processor_is_waited_for) {
  Asked slow("trap '' HUP; echo ready; read x; read x; echo done");
  EXPECT_EQ(slow.answer(milliseconds(10'000)), "ready");
  slow.signal(SIGSTOP);
  std::thread later([&] {
    std::this_thread::sleep_for(milliseconds(2'000));  // four times its patience
    slow.signal(SIGCONT);
  });
  EXPECT_EQ(slow.answer(milliseconds(500)), "done");
  later.join();
}

TEST(ProgramProcess, what_it_prints_on_standard_error_never_stops_it) {
  Asked talker("while read x; do head -c 300000 /dev/zero | tr '\\0' x >&2; echo done; done");
  for (int i = 0; i < 5; ++i) EXPECT_EQ(talker.answer(milliseconds(10'000)), "done");
}

TEST(Timeouts, is_less_for_one_that_hung_and_ends_within_a_run) {
  Timeouts timeouts;
  const TimeoutLimits first = timeouts.for_a_step();
  for (int i = 0; i < Timeouts::max_in_a_row; ++i) {
    EXPECT_FALSE(timeouts.has_given_up());
    timeouts.note_hang(Timeouts::Hang::sleep, "it slept");
  }
  EXPECT_LT(timeouts.for_a_step().max_sleep, first.max_sleep);
  EXPECT_EQ(timeouts.for_a_step().max_cpu_time, first.max_cpu_time);
  EXPECT_TRUE(timeouts.has_given_up());
  timeouts.begin_run();
  EXPECT_FALSE(timeouts.has_given_up());
  timeouts.note_hang(Timeouts::Hang::sleep, "it slept");
  timeouts.note_clean_stop();
  timeouts.note_hang(Timeouts::Hang::sleep, "it slept");
  EXPECT_FALSE(timeouts.has_given_up());
}

}  // namespace
}  // namespace faultrig::live
