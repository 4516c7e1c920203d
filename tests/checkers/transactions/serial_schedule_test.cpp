// The quick way to show that registers are strictly serializable stays within the budget.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <numeric>
#include <random>
#include <vector>

#include "checkers/history/history.hpp"
#include "checkers/transactions/isolation_checker.hpp"
#include "checkers/transactions/serial_schedule.hpp"

namespace faultrig::testing {
namespace {

// Rounds in which every client has one transaction under way, executed in an order drawn at
// random: a read of one of four registers and a write to one of them.
std::vector<Operation> transactions_in_rounds(int rounds, int clients_at_once = 8) {
  std::mt19937 random(7);
  std::map<int, int> registers;
  std::vector<Operation> operations;
  int written = 0;
  std::int64_t event = 0;
  for (int round = 0; round < rounds; ++round) {
    const std::size_t begin = operations.size();
    std::vector<std::size_t> order(static_cast<std::size_t>(clients_at_once));
    std::iota(order.begin(), order.end(), begin);
    std::shuffle(order.begin(), order.end(), random);
    for (int client = 0; client < clients_at_once; ++client) {
      Operation operation;
      operation.f = "txn";
      operation.process = client;
      operation.invoked_at = event++;
      operation.outcome = Outcome::ok;
      operations.push_back(std::move(operation));
    }
    for (const std::size_t one : order) {
      const int read = static_cast<int>(random() % 4), write = static_cast<int>(random() % 4);
      const auto held = registers.find(read);
      const Value seen = held == registers.end() ? Value() : Value(held->second);
      registers[write] = ++written;
      const Value told = Value::list({"w", write, written});
      operations[one].input = Value::list({Value::list({"r", read, Value()}), told});
      operations[one].output = Value::list({Value::list({"r", read, seen}), told});
    }
    for (std::size_t one = begin; one < operations.size(); ++one) {
      operations[one].completed_at = event++;
    }
  }
  return operations;
}

TEST(SerialSchedule, takes_no_more_than_half_of_the_steps_that_are_left) {
  const std::vector<Operation> operations = transactions_in_rounds(500);
  const TransactionHistory history = transaction_history(operations, {});
  const TransactionEffects effects = transaction_effects(history, nullptr);
  std::uint64_t plenty = 100'000'000;
  const auto order = serial_schedule(history, effects, plenty);
  ASSERT_TRUE(order.has_value());
  EXPECT_EQ(order->size(), operations.size());
  EXPECT_LT(plenty, 100'000'000u);

  std::uint64_t few = 1000;
  EXPECT_FALSE(serial_schedule(history, effects, few).has_value());
  EXPECT_EQ(few, 500u);
  std::uint64_t none = 0;
  EXPECT_FALSE(serial_schedule(history, effects, none).has_value());
}

TEST(SerialSchedule, leaves_open_what_the_budget_does_not_allow_to_say) {
  constexpr auto asked = IsolationLevel::strict_serializable;
  const std::vector<Operation> operations = transactions_in_rounds(500);
  const TransactionHistory history = transaction_history(operations, {});
  EXPECT_EQ(check_isolation(history, {}, {}, asked)[asked], Validity::valid);
  const IsolationResult answer = check_isolation(history, {.steps = 1000}, {}, asked);
  EXPECT_EQ(answer[asked], Validity::unknown);
  EXPECT_NE(answer.why_unknown.find("budget"), std::string::npos) << answer.why_unknown;
  EXPECT_NE(answer.why_unknown.find("try fewer clients on one key"), std::string::npos)
      << answer.why_unknown;
}

// A thousand clients that mostly write a few hot keys blindly, each in its own time.
std::vector<Operation> blind_crowd(std::uint32_t seed) {
  constexpr std::size_t clients = 1000, count = 2 * clients;
  std::mt19937 random(seed);
  std::vector<Operation> operations(count);
  std::vector<std::pair<std::int64_t, std::size_t>> effects;
  std::vector<std::int64_t> now(clients, 0);
  for (std::size_t i = 0; i < count; ++i) {
    const auto later = [&] {
      now[i % clients] += 1 + static_cast<std::int64_t>(random() % 100);
      return now[i % clients] * std::int64_t{count} + static_cast<std::int64_t>(i);
    };
    operations[i].f = "txn";
    operations[i].process = static_cast<ProcessId>(i % clients);
    operations[i].outcome = Outcome::ok;
    operations[i].invoked_at = later();
    effects.emplace_back(later(), i);
    operations[i].completed_at = later();
  }
  std::ranges::sort(effects);
  std::vector<Value> held(20);
  for (const auto& [moment, i] : effects) {
    Value::List request, answer;
    std::vector<bool> is_touched(held.size(), false);
    for (std::size_t left = 1 + random() % 4; left > 0; --left) {
      std::size_t key = 0;
      while (key + 1 < held.size() && random() % 3 != 0) ++key;
      if (is_touched[key]) continue;
      is_touched[key] = true;
      const bool reads = random() % 100 < 15;
      if (!reads) held[key] = Value(i + 1);
      request.push_back(Value::list({reads ? "r" : "w", key, reads ? Value() : held[key]}));
      answer.push_back(Value::list({reads ? "r" : "w", key, held[key]}));
    }
    operations[i].input = Value(std::move(request));
    operations[i].output = Value(std::move(answer));
  }
  const History history = history_of(operations);
  return {history.operations().begin(), history.operations().end()};
}

TEST(SerialSchedule, orders_the_blind_writes_of_a_thousand_clients) {
  std::uint64_t max_steps = 0;
  for (std::uint32_t seed = 0; seed < 12; ++seed) {
    const std::vector<Operation> operations = blind_crowd(seed);
    const TransactionHistory history = transaction_history(operations, {});
    std::uint64_t steps = CheckBudget().steps;
    EXPECT_TRUE(serial_schedule(history, transaction_effects(history, nullptr), steps)) << seed;
    max_steps = std::max(max_steps, CheckBudget().steps - steps);
  }
  EXPECT_GT(max_steps, 2000U * 2000) << "more than few clients would be granted";
}

}  // namespace
}  // namespace faultrig::testing
