// What the checker shows is evidence by itself, and no further operation takes a breach away.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <string>

#include "checkers/transactions/isolation_evidence.hpp"
#include "tests/checkers/transactions/definitions_support.hpp"
#include "tests/checkers/transactions/random_transactions_support.hpp"

namespace faultrig::testing {
namespace {

std::string told(const std::vector<Operation>& operations) {
  std::string text;
  for (const Operation& operation : operations) {
    text += "process " + std::to_string(operation.process) + " " + operation.f + " " +
            operation.input.to_string() + " -> " + operation.output.to_string() + "\n";
  }
  return text;
}

bool is_read(const Value& step) { return step.as_list()[0] == Value("r"); }

// Who wrote an element of a list, or the value of a register, that `step` read.
bool shows(const Value& step, const Value& write) {
  if (!is_read(step) || is_read(write) || step.as_list()[1] != write.as_list()[1]) return false;
  const Value &read = step.as_list()[2], &written = write.as_list()[2];
  if (!read.is_list()) return read == written;
  return std::find(read.as_list().begin(), read.as_list().end(), written) != read.as_list().end();
}

// The operations, and beside them writes of what they read of others: these may have happened at
// any time, or never.
std::vector<Operation> alone(const NotIsolated::Anomaly& anomaly,
                             const std::vector<Operation>& whole) {
  std::vector<Operation> operations = anomaly.operations;
  for (const Operation& writer : whole) {
    const auto is_same = [&](const Operation& one) { return one.invoked_at == writer.invoked_at; };
    if (std::any_of(anomaly.operations.begin(), anomaly.operations.end(), is_same)) continue;
    Value::List needed;
    for (const Value& write : writer.input.as_list()) {
      const bool is_needed = std::any_of(
          anomaly.operations.begin(), anomaly.operations.end(), [&](const auto& reader) {
            if (reader.outcome != Outcome::ok) return false;
            const Value::List& steps = reader.output.as_list();
            return std::any_of(steps.begin(), steps.end(),
                               [&](const Value& step) { return shows(step, write); });
          });
      if (is_needed) needed.push_back(write);
    }
    if (needed.empty()) continue;
    Operation& other = operations.emplace_back(writer);
    other.process += 1000;
    other.invoked_at = -1 - writer.invoked_at;
    other.completed_at = Operation::never;
    other.outcome = Outcome::info;
    other.input = Value(std::move(needed));
    other.output = Value();
  }
  return operations;
}

bool is_whole(const NotIsolated::Anomaly& anomaly) {
  return anomaly.name != "no-order" &&
         std::none_of(anomaly.circle.begin(), anomaly.circle.end(),
                      [](const auto& step) { return step.is_inferred && step.shown_by.empty(); });
}

std::map<std::string, int> check_evidence(const TransactionShape& shape, int histories) {
  std::map<std::string, int> judged;
  for (int seed = 0; seed < histories; ++seed) {
    const std::vector<Operation> whole =
        random_transactions(shape, static_cast<std::uint64_t>(seed) + 50'000);
    const TransactionHistory history = transaction_history(whole, Value());
    const IsolationResult answer = check_isolation(history, {});
    for (const IsolationLevel level : isolation_levels()) {
      if (answer[level] != Validity::invalid) continue;
      for (const auto& anomaly : isolation_evidence(history, answer, level).anomalies) {
        if (!is_whole(anomaly)) continue;
        ++judged[anomaly.name];
        EXPECT_FALSE(could_be(level, alone(anomaly, whole)))
            << anomaly.name << " against " << to_string(level) << ", seed " << seed << "\n"
            << told(anomaly.operations) << "of\n"
            << told(whole);
        if (::testing::Test::HasFailure()) return judged;
      }
    }
  }
  return judged;
}

TEST(EvidenceProperty, each_anomaly_of_lists_breaks_the_level_alone) {
  const auto judged = check_evidence({.transactions = 4, .keys = 2}, 150);
  EXPECT_GE(judged.size(), 8U);
}

TEST(EvidenceProperty, each_anomaly_of_registers_breaks_the_level_alone) {
  const auto judged = check_evidence({.transactions = 4, .keys = 2, .are_lists = false}, 150);
  EXPECT_GE(judged.size(), 5U);
}

// A client of its own that only reads, and anything at all: lists that contradict others too.
Operation any_reader(std::uint64_t seed, const std::vector<Operation>& whole, bool are_lists) {
  Operation reader;
  reader.f = "txn";
  reader.process = 5'000;
  reader.invoked_at = 1'000;
  reader.completed_at = 1'001;
  reader.outcome = Outcome::ok;
  const std::int64_t key = static_cast<std::int64_t>(seed % 2);
  Value::List written;
  for (const Operation& operation : whole) {
    for (const Value& step : operation.input.as_list()) {
      if (!is_read(step) && step.as_list()[1] == Value(key)) written.push_back(step.as_list()[2]);
    }
  }
  for (std::uint64_t i = 0; i < seed % 7 && !written.empty(); ++i) {
    std::next_permutation(written.begin(), written.end());
  }
  Value shown;
  if (are_lists) {
    written.resize(std::min<std::size_t>(written.size(), seed / 7 % 4));
    shown = Value(std::move(written));
  } else if (!written.empty()) {
    shown = written.front();
  }
  reader.input = Value::list({Value::list({"r", key, Value()})});
  reader.output = Value::list({Value::list({"r", key, shown})});
  return reader;
}

// Whether there are two orders of a list; then those that are named contradict each other.
bool shows_two_orders(const TransactionHistory& history, const IsolationResult& answer,
                      const std::vector<Operation>& whole) {
  constexpr IsolationLevel level = IsolationLevel::read_committed;
  if (answer[level] != Validity::invalid) return false;
  const auto evidence = isolation_evidence(history, answer, level);
  const auto found =
      std::ranges::find(evidence.anomalies, "incompatible-order", &NotIsolated::Anomaly::name);
  if (found == evidence.anomalies.end()) return false;
  EXPECT_FALSE(could_be(level, alone(*found, whole))) << told(found->operations);
  return true;
}

TEST(EvidenceProperty, no_further_read_mends_a_history) {
  int broken = 0, weakest = 0, two_orders = 0;
  for (std::uint64_t seed = 0; seed < 1'500; ++seed) {
    const bool are_lists = seed % 3 != 0;
    std::vector<Operation> operations =
        random_transactions({.transactions = 4, .keys = 2, .are_lists = are_lists}, seed + 90'000);
    std::vector<Validity> before(isolation_levels().size(), Validity::valid);
    for (int more = 0; more < 3; ++more) {
      const TransactionHistory history = transaction_history(operations, Value());
      const IsolationResult answer = check_isolation(history, {});
      two_orders += shows_two_orders(history, answer, operations) ? 1 : 0;
      for (const IsolationLevel level : isolation_levels()) {
        const auto number = static_cast<std::size_t>(level);
        if (before[number] == Validity::invalid) {
          ++(level == IsolationLevel::read_uncommitted ? weakest : broken);
          ASSERT_EQ(answer[level], Validity::invalid)
              << to_string(level) << ", seed " << seed << "\n"
              << told(operations);
        }
        before[number] = answer[level];
      }
      Operation reader =
          any_reader(seed * 11 + static_cast<std::uint64_t>(more), operations, are_lists);
      reader.process += more;
      reader.invoked_at += std::int64_t{10} * more;
      reader.completed_at += std::int64_t{10} * more;
      operations.push_back(std::move(reader));
    }
  }
  EXPECT_GT(broken, 1'000);
  EXPECT_GT(weakest, 10);
  EXPECT_GT(two_orders, 50);
}

// The first transaction tells what two keys held from the start.
TEST(EvidenceProperty, init_comes_first_as_the_definitions_say) {
  int kept = 0, lost = 0;
  for (std::uint64_t seed = 0; seed < 250; ++seed) {
    std::vector<Operation> asked = random_transactions(
        {.transactions = 4, .keys = 2, .are_lists = false, .unknown_percent = 0}, seed + 3'000);
    Operation& init = asked.front();
    init.f = "init";
    init.input = init.output =
        Value::list({Value::list({"w", 0, 1'000}), Value::list({"w", 1, 1'001})});
    std::vector<Operation> operations = asked;
    operations.front().input = operations.front().output = Value::map({{"0", 1'000}, {"1", 1'001}});
    // Others may have read what the first one wrote before it was an init.
    const TransactionHistory history = transaction_history(operations, Value());
    const IsolationResult answer = check_isolation(history, {});
    for (const IsolationLevel level : isolation_levels()) {
      if (answer[level] == Validity::unknown) continue;
      const bool is_kept = answer[level] == Validity::valid;
      ++(is_kept ? kept : lost);
      ASSERT_EQ(is_kept, could_be(level, asked)) << to_string(level) << ", seed " << seed << "\n"
                                                 << told(operations);
    }
  }
  EXPECT_GT(kept, 300);
  EXPECT_GT(lost, 300);
}

}  // namespace
}  // namespace faultrig::testing
