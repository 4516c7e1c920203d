#include "experiment/stuck_locks.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace faultrig {
namespace {

// Operations on one lock, 100 ms apart. Owner 1 has held it and released it.
struct StuckLocks : testing::Test {
  StuckLocks() {
    record.plan = read_plan("run = { target = './target.toml', workload = 'lock' }", "plan.toml");
    add("acquire", 1);
    add("release", 1);
  }
  void add(const char* f, int owner, Outcome outcome = Outcome::ok) {
    Operation& operation = operations.emplace_back();
    operation.f = f;
    operation.input = owner;
    operation.outcome = outcome;
    operation.invoked_at = 2 * std::ssize(operations);
    operation.completed_at = operation.invoked_at + 1;
    operation.invoke_time = now += std::chrono::milliseconds(100);
    if (outcome == Outcome::fail) operation.error = "precondition-failed: status 409";
    if (outcome == Outcome::info) operation.error = "timed-out: n1: no answer within 1000 ms";
  }
  void refuse(int count) {
    while (count-- > 0) add("acquire", 9, Outcome::fail);
  }
  void restart() {
    FaultRecord& fault = record.faults.emplace_back();
    fault.family = "kill";
    fault.took_effect = true;
    fault.ended = fault.started = now += std::chrono::milliseconds(100);
  }
  bool is_doubted() const {
    Verdict verdict;
    verdict.validity = Validity::valid;
    doubt_stuck_locks(operations, record, verdict);
    return verdict.validity == Validity::unknown;
  }

  RunRecord record;
  std::vector<Operation> operations;
  Time now{};
};

TEST_F(StuckLocks, are_refused_until_the_end) {
  refuse(30);
  EXPECT_TRUE(is_doubted());
  add("acquire", 2);
  EXPECT_FALSE(is_doubted());
}

TEST_F(StuckLocks, may_be_held_by_an_acquire_that_came_after_its_release) {
  add("acquire", 2, Outcome::info);
  add("release", 2, Outcome::fail);
  refuse(30);
  EXPECT_FALSE(is_doubted());
  add("release", 2, Outcome::fail);
  refuse(1);
  EXPECT_TRUE(is_doubted());
}

TEST_F(StuckLocks, need_a_second_release_after_a_restart) {
  restart();
  refuse(5);
  add("release", 3, Outcome::fail);
  add("release", 1);
  add("acquire", 2);
  EXPECT_TRUE(is_doubted());
  record.faults.clear();
  EXPECT_FALSE(is_doubted());
}

TEST_F(StuckLocks, are_not_held_by_an_acquire_that_got_a_later_token) {
  restart();
  add("acquire", 4);
  operations.back().output = 3;
  operations.back().completed_at = 1'000;
  refuse(5);
  add("release", 3, Outcome::fail);
  add("release", 1);
  add("acquire", 2);
  operations.back().output = 2;
  EXPECT_TRUE(is_doubted());
}

TEST_F(StuckLocks, are_not_those_of_a_server_with_a_grace_period) {
  restart();
  refuse(30);
  add("release", 3);
  add("release", 1);
  add("acquire", 2);
  EXPECT_FALSE(is_doubted());
}

}  // namespace
}  // namespace faultrig
