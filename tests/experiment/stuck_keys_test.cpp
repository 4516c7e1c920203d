#include <gtest/gtest.h>

#include <vector>

#include "experiment/stopped_service.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;

// Writes in a run of 5 s without faults. Tests add them in the order of their times.
struct StuckKeys : testing::Test {
  StuckKeys() {
    record.plan =
        read_plan("run = { target = './target.toml', workload = 'register' }", "plan.toml");
    record.main_ended = milliseconds(5'000);
  }
  Operation& write(int key, int at_ms) {
    Operation& operation = operations.emplace_back();
    operation.f = "write";
    operation.key = key;
    operation.outcome = Outcome::ok;
    operation.invoke_time = milliseconds(at_ms);
    operation.complete_time = milliseconds(at_ms + 1);
    return operation;
  }
  void time_out(int key, int at_ms) {
    Operation& operation = write(key, at_ms);
    operation.outcome = Outcome::info;
    operation.complete_time.reset();
    operation.error = "timed-out: n1: no answer within 1000 ms";
  }
  // Three bursts of writes to key 1 time out. Key 2 is written so long after each.
  void time_out_in_bursts(int delay_ms) {
    for (const int at_ms : {100, 1'600, 3'100}) {
      time_out(1, at_ms);
      time_out(1, at_ms + 1);
      write(2, at_ms + delay_ms);
    }
  }
  Validity validity() const {
    Verdict verdict;
    verdict.validity = Validity::valid;
    doubt_stuck_keys(operations, record, verdict);
    return verdict.validity;
  }

  RunRecord record;
  std::vector<Operation> operations;
};

TEST_F(StuckKeys, hang_while_other_keys_are_served) {
  time_out_in_bursts(50);
  EXPECT_EQ(validity(), Validity::unknown);
}

TEST_F(StuckKeys, are_not_blamed_for_pauses_of_the_whole_server) {
  time_out_in_bursts(1'400);
  EXPECT_EQ(validity(), Validity::valid);
}

TEST_F(StuckKeys, are_cleared_by_one_success) {
  time_out_in_bursts(50);
  write(1, 4'900);
  EXPECT_EQ(validity(), Validity::valid);
}

}  // namespace
}  // namespace faultrig
