// Registers with repeated values, against a reference that checks every choice of writers as a
// history of distinct values.
#include <gtest/gtest.h>

#include <functional>

#include "checkers/transactions/isolation_checker.hpp"
#include "tests/checkers/transactions/random_transactions_support.hpp"

namespace faultrig::testing {
namespace {

using Operations = std::vector<Operation>;
using Fold = std::function<Value(const Value&)>;  // from distinct values to repeated ones

Value with_value(const Value& accesses, std::size_t index, const Value& value) {
  Value::List all = accesses.as_list();
  all[index] = Value::list({all[index].as_list()[0], all[index].as_list()[1], value});
  return {std::move(all)};
}

Operations folded(Operations operations, const Fold& fold) {
  for (Operation& operation : operations) {
    for (Value* half : {&operation.input, &operation.output}) {
      for (std::size_t i = 0; half->is_list() && i < half->as_list().size(); ++i) {
        *half = with_value(*half, i, fold(half->as_list()[i].as_list()[2]));
      }
    }
  }
  return operations;
}

// The initial nil and the written values that fold to the same as what was read.
Value::List look_alikes(const Operations& operations, const Value::List& read, const Fold& fold) {
  Value::List values(fold(read[2]).is_nil() ? 1 : 0);
  for (const Operation& operation : operations) {
    for (const Value& access : operation.input.as_list()) {
      const Value::List& write = access.as_list();
      if (write[0] == Value("w") && write[1] == read[1] && fold(write[2]) == fold(read[2])) {
        values.push_back(write[2]);
      }
    }
  }
  return values;
}

// Lowers `best` to the verdicts of all choices for the reads from this access on.
void try_all_writers(Operations& operations, const Fold& fold, std::size_t reader,
                     std::size_t access, std::vector<Validity>& best) {
  if (reader == operations.size()) {
    const IsolationResult answer = check_isolation(transaction_history(operations, {}), {});
    for (std::size_t i = 0; i < best.size(); ++i)
      best[i] = std::min(best[i], answer.validity_by_level[i]);
    return;
  }
  Value& answer = operations[reader].output;
  if (!answer.is_list() || access == answer.as_list().size()) {
    return try_all_writers(operations, fold, reader + 1, 0, best);
  }
  const Value::List read = answer.as_list()[access].as_list();
  const bool is_read = read[0] == Value("r");
  for (const Value& value : is_read ? look_alikes(operations, read, fold) : Value::List{read[2]}) {
    answer = with_value(answer, access, value);
    try_all_writers(operations, fold, reader, access + 1, best);
  }
}

TEST(WriterSearch, agrees_with_trying_every_choice) {
  const TransactionShape shape{.transactions = 5, .are_lists = false, .failed_percent = 10};
  int searched = 0, broken_by_search = 0;
  for (std::uint64_t seed = 0; seed < 150; ++seed) {
    const Fold fold = [seed](const Value& value) {
      if (value.is_nil() || (seed % 4 == 0 && value.as_integer() % 3 == 0)) return Value();
      return Value(1 + value.as_integer() % 2);
    };
    Operations distinct = random_transactions(shape, seed);
    const Operations repeated = folded(distinct, fold);
    const TransactionHistory history = transaction_history(repeated, {});
    if (history.open_reads.size() > 4) continue;  // too many for the reference
    const IsolationResult answer = check_isolation(history, {});
    std::vector<Validity> best(isolation_levels().size(), Validity::invalid);
    try_all_writers(distinct, fold, 0, 0, best);
    for (const IsolationLevel level : isolation_levels()) {
      const Validity expected = best[static_cast<std::size_t>(level)];
      if (expected == Validity::unknown) continue;
      EXPECT_EQ(answer[level], expected) << to_string(level) << ", seed " << seed;
    }
    searched += history.open_reads.empty() ? 0 : 1;
    broken_by_search += answer.without_order.empty() ? 0 : 1;
  }
  EXPECT_GT(searched, 50);
  EXPECT_GT(broken_by_search, 10);
}

TEST(WriterSearch, is_unknown_when_the_budget_ends) {
  const Operations operations =
      folded(random_transactions({.transactions = 9, .keys = 1, .are_lists = false}, 1),
             [](const Value& value) { return value.is_nil() ? value : Value(1); });
  const IsolationLevel level = IsolationLevel::read_committed;
  const IsolationResult answer =
      check_isolation(transaction_history(operations, {}), {.steps = 100}, {}, level);
  EXPECT_EQ(answer[level], Validity::unknown);
  EXPECT_NE(answer.why_unknown.find("written more than once"), std::string::npos);
}

}  // namespace
}  // namespace faultrig::testing
