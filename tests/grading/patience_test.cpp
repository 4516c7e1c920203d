// Who may take how long: a slow machine fails nobody, and a program that sleeps does not get away.
#include <gtest/gtest.h>

#include <filesystem>
#include <string>

#include "campaign/grade/time_limits.hpp"
#include "harness/store.hpp"
#include "live/spawn/cpu_usage.hpp"
#include "live/spawn/process_stat.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;
using namespace std::chrono_literals;

struct ToldTimes {
  ProgramTime processor;
  milliseconds clock{};

  TimeLimits patience() {
    return {30s, 60s, [this] { return processor; }, [this] { return clock; }};
  }
  // A tenth of a second, of which so much was work and so much waiting for a processor.
  void pass(milliseconds worked, milliseconds waited) {
    clock += 100ms;
    processor.worked += worked;
    processor.waited += waited;
  }
};

// Until a reason comes, or ten minutes have gone by.
std::string reason_after(ToldTimes& times, milliseconds worked, milliseconds waited) {
  const auto ask = limit_on_run(times.patience());
  for (const milliseconds end = times.clock + 10min; times.clock < end;) {
    if (std::string why = ask(); !why.empty()) return why;
    times.pass(worked, waited);
  }
  return "";
}

TEST(TimeLimits, is_lost_by_work_however_fast_the_machine_is) {
  ToldTimes fast{{7h, 5h}, 3h}, slow{{}, 0s};
  EXPECT_EQ(reason_after(fast, 100ms, 0ms), "the program worked for more than 30 s in one run");
  EXPECT_LT(fast.clock, 3h + 35s);
  EXPECT_EQ(reason_after(slow, 20ms, 80ms), "the program worked for more than 30 s in one run");
  EXPECT_GT(slow.clock, 2min);
}

TEST(TimeLimits, is_not_lost_by_waiting_for_a_processor) {
  ToldTimes times;
  EXPECT_EQ(reason_after(times, 1ms, 99ms), "");
}

TEST(TimeLimits, is_lost_by_sleep) {
  ToldTimes times;
  EXPECT_EQ(reason_after(times, 1ms, 1ms), "the program slept for more than 60 s in one run");
}

TEST(TimeLimits, outlives_processes_whose_time_is_lost) {
  ToldTimes times{{50s, 50s}, 0s};
  const auto ask = limit_on_run(times.patience());
  for (int i = 0; i < 500; ++i) {
    if (i == 50) times.processor = {};
    times.pass(50ms, 50ms);
    ASSERT_EQ(ask(), "");
  }
  for (int i = 0; i < 200; ++i) times.pass(50ms, 50ms);
  EXPECT_NE(ask(), "");
}

// On a busy machine a reading takes longer than the time after which the next one is due.
TEST(TimeLimits, leaves_most_of_the_time_to_the_run) {
  ToldTimes times;
  TimeLimits patience = times.patience();
  int readings = 0;
  patience.processor = [&] {
    ++readings;
    times.clock += 2s;
    return times.processor;
  };
  const auto ask = limit_on_run(patience);
  for (int i = 0; i < 600; ++i) {
    ASSERT_EQ(ask(), "");
    times.pass(10ms, 90ms);
  }
  EXPECT_GE(readings, 2);
  EXPECT_LE(readings, 3);
}

// Reading a folder fails after it was opened, as reading the file of a process does that has ended.
TEST(ProcessStat, of_what_ends_while_it_is_read_is_empty) {
  const end_to_end::ScratchFolder process;
  std::filesystem::create_directory(process.path() / "stat");
  EXPECT_EQ(live::process_stat(process.path()).state, 'X');
  EXPECT_EQ(live::text_of_process(process.path() / "stat"), "");
  EXPECT_EQ(live::process_stat("/proc/self").parent, ::getppid());
}

TEST(ProcessStat, counts_fields_from_the_end_of_the_name) {
  const end_to_end::ScratchFolder process;
  write_file(process.path() / "stat",
             "7 (a) b) S 4 5 6 7 -1 9 10 11 12 13 14 15 16 17 18 19 20 21 22 23\n");
  const live::ProcessStat stat = live::process_stat(process.path());
  EXPECT_EQ(stat.name, "a) b");
  EXPECT_EQ(stat.state, 'S');
  EXPECT_EQ(stat.parent, 4);
  EXPECT_EQ(stat.ticks, 14 + 15);
  EXPECT_EQ(stat.ticks_of_children, 16 + 17);
  EXPECT_EQ(stat.start_time, 22U);
}

TEST(ChargedTime, is_cpu_time_per_job_unless_the_host_is_ten_times_too_slow) {
  EXPECT_EQ(charged_time(60s, 20s, 1), 20s);
  EXPECT_EQ(charged_time(60s, 20s, 2), 10s);
  EXPECT_EQ(charged_time(60s, 1s, 1), 6s);
  EXPECT_EQ(charged_time(60s, 90s, 1), 60s);
}

}  // namespace
}  // namespace faultrig
