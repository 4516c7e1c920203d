#include "experiment/skipped_elements.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace faultrig {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// One client uses a queue, and each of its operations takes 1 ms.
struct SkippedElements : testing::Test {
  SkippedElements() {
    record.plan = read_plan("run = { target = './target.toml', workload = 'queue' }", "plan.toml");
    record.recovered = Time{};
  }
  Operation& add(const char* f, Outcome outcome) {
    Operation& operation = operations.emplace_back();
    operation.f = f;
    operation.outcome = outcome;
    operation.invoke_time = now;
    operation.complete_time = now + milliseconds(1);
    now += milliseconds(2);
    return operation;
  }
  void enqueue(int element) { add("enqueue", Outcome::ok).input = element; }
  void dequeue(Value element) { add("dequeue", Outcome::ok).output = std::move(element); }
  void lose_three() {
    for (int element = 1; element <= 3; ++element) enqueue(element);
    dequeue({});
  }
  bool is_doubted() const {
    Verdict verdict;
    verdict.validity = Validity::valid;
    doubt_skipped_elements(operations, record, verdict);
    return verdict.validity == Validity::unknown;
  }

  RunRecord record;
  std::vector<Operation> operations;
  Time now{};
};

TEST_F(SkippedElements, are_not_excused_by_a_later_or_much_earlier_dequeue) {
  add("dequeue", Outcome::info);
  now += seconds(5);
  lose_three();
  add("dequeue", Outcome::info);
  EXPECT_TRUE(is_doubted());
}

TEST_F(SkippedElements, may_be_taken_by_a_dequeue_that_has_just_failed) {
  add("dequeue", Outcome::info);
  lose_three();
  EXPECT_FALSE(is_doubted());
}

TEST_F(SkippedElements, may_be_taken_by_a_dequeue_that_waited_in_a_paused_node) {
  add("dequeue", Outcome::info).complete_time = seconds(1);
  FaultRecord& pause = record.faults.emplace_back();
  pause.ended = now = seconds(30);
  lose_three();
  EXPECT_FALSE(is_doubted());
}

TEST_F(SkippedElements, prove_nothing_about_a_queue_that_delays_elements) {
  enqueue(9);
  lose_three();
  dequeue(9);
  add("dequeue", Outcome::info);
  EXPECT_FALSE(is_doubted());
}

}  // namespace
}  // namespace faultrig
