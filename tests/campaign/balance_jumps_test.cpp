#include "runner/balance_jumps.hpp"

#include <gtest/gtest.h>

#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <random>
#include <string>
#include <utility>

namespace faultrig {
namespace {

// The reference: a bank with two accounts, where each request takes effect at one moment between
// its invocation and its response. It silently declines some transfers, and loses some responses.
class SimulatedBank {
 public:
  explicit SimulatedBank(unsigned seed) : random_(seed) {}

  // A restart in the middle of the run moves `jump` from account 0 to account 1.
  JudgedRun run(std::int64_t jump, const std::string& fault_family) {
    JudgedRun run;
    for (int step = 0; step < 1000; ++step) advance_a_client();
    FaultRecord& fault = run.record.faults.emplace_back();
    fault.family = fault_family;
    fault.took_effect = true;
    fault.ended = fault.started = now();
    balance_ -= jump;
    for (int step = 0; step < 1000; ++step) advance_a_client();
    run.history = builder_.finish();
    return run;
  }

 private:
  Time now() const { return Time(std::chrono::milliseconds(events_)); }

  void record(Event event) {
    event.time = now();
    event.index = events_++;
    builder_.add(event, events_);
  }

  Event new_request() {
    Event request;
    request.process = processes_++;
    request.f = random_() % 2 == 0 ? "read" : "transfer";
    if (request.f == "read") return request;
    const int from = static_cast<int>(random_() % 2);
    const int amount = 1 + static_cast<int>(random_() % 5);
    request.value = Value::map({{"from", from}, {"to", 1 - from}, {"amount", amount}});
    return request;
  }

  void apply(Event& request) {
    request.type = random_() % 100 == 0 ? EventType::info : EventType::ok;
    if (request.f == "read") {
      request.value = Value::map({{"0", balance_}, {"1", -balance_}});
    } else if (random_() % 4 != 0) {
      const std::int64_t amount = request.value.integer_or("amount", 0);
      balance_ += request.value.integer_or("to", 0) == 0 ? amount : -amount;
    }
  }

  void advance_a_client() {
    std::optional<Event>& request = clients_.at(random_() % clients_.size());
    if (!request) {
      record(request.emplace(new_request()));
    } else if (request->type == EventType::invoke) {
      apply(*request);
    } else {
      record(*request);
      request.reset();
    }
  }

  std::mt19937 random_;
  HistoryBuilder builder_;
  std::array<std::optional<Event>, 3> clients_;
  std::int64_t events_ = 0, balance_ = 0;  // the balance is that of account 0
  ProcessId processes_ = 0;
};

TEST(BalanceJumpsProperty, only_a_jump_at_a_restart_is_reported) {
  for (unsigned seed = 0; seed < 100; ++seed) {
    SCOPED_TRACE(seed);
    EXPECT_EQ(describe_jump_at_restart(SimulatedBank(seed).run(0, "kill")), "");
    EXPECT_EQ(describe_jump_at_restart(SimulatedBank(seed).run(200, "pause")), "");
    EXPECT_NE(describe_jump_at_restart(SimulatedBank(seed).run(200, "kill")), "");
  }
}

}  // namespace
}  // namespace faultrig
