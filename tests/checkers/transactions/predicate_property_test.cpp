// Predicate reads, against a reference that executes the transactions in every order and evaluates
// each query on every state that the level lets it see.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <map>
#include <random>

#include "checkers/history/history.hpp"
#include "checkers/transactions/isolation_checker.hpp"
#include "checkers/transactions/isolation_evidence.hpp"

namespace faultrig::testing {
namespace {

constexpr int table_keys = 3;
using Table = std::array<int, table_keys>;  // 0: no row

struct TableStep {
  enum class Kind { write, get, all, equal, parity };
  Kind kind = Kind::write;
  int key = 0;
  int operand = 0;  // the value that is written (0 deletes) or asked for
  Table result = {};

  // What the step returns of one row.
  int returned(int at, int row) const {
    const bool matches = kind == Kind::get      ? at == key
                         : kind == Kind::equal  ? row == operand
                         : kind == Kind::parity ? row % 2 == operand % 2
                                                : true;
    return matches ? row : 0;
  }
};

struct TableTransaction {
  std::vector<TableStep> steps;
  Outcome outcome = Outcome::ok;
  int process = 0, begin = 0, end = 0;

  // Its last write of the key; -1 if there is none.
  int left_in(int key) const {
    int row = -1;
    for (const TableStep& step : steps) {
      if (step.kind == TableStep::Kind::write && step.key == key) row = step.operand;
    }
    return row;
  }
};

struct TableHistory {
  Table start = {};
  std::vector<TableTransaction> transactions;
};

Value table_step_value(const TableStep& step, bool is_answer) {
  using Kind = TableStep::Kind;
  if (step.kind == Kind::write) {
    return step.operand == 0 ? Value::list({"delete", step.key})
                             : Value::list({"insert", step.key, step.operand});
  }
  if (step.kind == Kind::get) {
    const int row = is_answer ? step.result.at(step.key) : 0;
    return Value::list({"r", step.key, row == 0 ? Value() : Value(row)});
  }
  Value::Map rows;
  for (int key = 0; key < table_keys; ++key) {
    if (step.result.at(key) != 0) rows.emplace_back(std::to_string(key), step.result.at(key));
  }
  const Value predicate = step.kind == Kind::all     ? Value("true")
                          : step.kind == Kind::equal ? Value::list({"=", step.operand})
                                                     : Value::list({"mod", 2, step.operand % 2});
  return Value::list({"rp", predicate, is_answer ? Value(std::move(rows)) : Value()});
}

std::vector<Operation> table_operations(const TableHistory& history) {
  std::vector<Operation> operations;
  for (const TableTransaction& transaction : history.transactions) {
    Operation& operation = operations.emplace_back();
    Value::List asked, told;
    for (const TableStep& step : transaction.steps) {
      asked.push_back(table_step_value(step, false));
      told.push_back(table_step_value(step, true));
    }
    operation.f = "txn";
    operation.process = transaction.process;
    operation.outcome = transaction.outcome;
    operation.invoked_at = transaction.begin;
    if (transaction.outcome != Outcome::info) operation.completed_at = transaction.end;
    operation.input = Value(std::move(asked));
    if (transaction.outcome == Outcome::ok) operation.output = Value(std::move(told));
  }
  return operations;
}

// Mostly reads of some earlier state, and sometimes of a mixture or of a wrong row.
TableHistory random_table_history(std::uint64_t seed) {
  std::mt19937_64 rng(seed);
  const auto below = [&](std::size_t limit) { return static_cast<int>(rng() % limit); };
  TableHistory history;
  int values = 0;
  if (below(4) == 0) history.start[0] = ++values;
  const std::size_t keys = 1 + rng() % table_keys, count = 2 + rng() % 4;
  std::vector<Table> states = {history.start};
  for (int i = 0; i < static_cast<int>(count); ++i) {
    TableTransaction& transaction = history.transactions.emplace_back();
    const int fate = below(12);
    transaction.outcome = fate == 0 ? Outcome::fail : fate == 1 ? Outcome::info : Outcome::ok;
    transaction.begin = i * 10;
    transaction.end = (i + below(3)) * 10 + 1 + i;
    transaction.process = i;
    if (i > 0 && below(2) == 0) {
      const TableTransaction& before = history.transactions[i - 1];
      if (before.end < transaction.begin && before.outcome != Outcome::info) {
        transaction.process = before.process;
      }
    }
    Table seen = below(2) == 0 ? states.back() : states[below(states.size())];
    Table next = states.back();
    for (int left = 1 + below(3); left > 0; --left) {
      TableStep& step = transaction.steps.emplace_back();
      step.key = below(keys);
      if (below(2) == 0) {
        step.operand = below(3) == 0 ? 0 : ++values;
        seen.at(step.key) = next.at(step.key) = step.operand;
        continue;
      }
      step.kind = static_cast<TableStep::Kind>(1 + below(4));
      step.operand = 1 + below(values + 1);
      if (below(4) == 0) seen.at(step.key) = states[below(states.size())].at(step.key);
      for (int key = 0; key < table_keys; ++key) {
        step.result.at(key) = step.returned(key, seen.at(key));
      }
      if (below(30) == 0) step.result.at(step.key) = below(2) * seen.at(step.key);
    }
    if (transaction.outcome == Outcome::ok || below(2) == 0) states.push_back(next);
  }
  return history;
}

struct TableAxioms {
  enum class Reads { committed, monotonic, atomic, causal, prefix, serial };
  Reads reads;
  bool has_no_conflict = false, has_sessions = false, has_real_time = false;
};

// Transactions that committed in one order. Sets of them are bits, by their positions in it.
class TableExecution {
 public:
  using Order = std::vector<const TableTransaction*>;
  using Reads = TableAxioms::Reads;

  TableExecution(const Table& start, const Order& order, const TableAxioms& axioms)
      : start_(start), order_(order), axioms_(axioms), visible_(order.size()) {}

  bool is_allowed(std::size_t reader = 0) {
    if (reader == order_.size()) return true;
    for (std::size_t earlier = 0; earlier < reader; ++earlier) {
      if (must_precede(reader, earlier)) return false;
    }
    if (axioms_.reads <= Reads::monotonic) {
      return reads_rows(reader, 0, 0, 0, 0) && is_allowed(reader + 1);
    }
    for (unsigned set = 0; set < 1U << reader; ++set) {
      visible_[reader] = set;
      if (may_see(reader, set) && reads_snapshot(reader, set) && is_allowed(reader + 1))
        return true;
    }
    return false;
  }

 private:
  bool must_precede(std::size_t first, std::size_t second) const {
    const TableTransaction &a = *order_[first], &b = *order_[second];
    return (axioms_.has_sessions && a.process == b.process && a.begin < b.begin) ||
           (axioms_.has_real_time && a.outcome == Outcome::ok && a.end < b.begin);
  }

  bool may_see(std::size_t reader, unsigned set) const {
    if (axioms_.reads == Reads::prefix && (set & (set + 1)) != 0) return false;
    for (std::size_t earlier = 0; earlier < reader; ++earlier) {
      if ((set >> earlier & 1U) != 0) {
        if (axioms_.reads == Reads::causal && (visible_[earlier] & ~set) != 0) return false;
        continue;
      }
      if (axioms_.reads == Reads::serial || must_precede(earlier, reader)) return false;
      for (int key = 0; axioms_.has_no_conflict && key < table_keys; ++key) {
        if (order_[earlier]->left_in(key) >= 0 && order_[reader]->left_in(key) >= 0) return false;
      }
    }
    return true;
  }

  bool reads_snapshot(std::size_t reader, unsigned set) const {
    if (order_[reader]->outcome != Outcome::ok) return true;
    Table table = start_;
    for (std::size_t writer = 0; writer < reader; ++writer) {
      for (int key = 0; (set >> writer & 1U) != 0 && key < table_keys; ++key) {
        if (order_[writer]->left_in(key) >= 0) table.at(key) = order_[writer]->left_in(key);
      }
    }
    for (const TableStep& step : order_[reader]->steps) {
      if (step.kind == TableStep::Kind::write) {
        table.at(step.key) = step.operand;
        continue;
      }
      for (int key = 0; key < table_keys; ++key) {
        if (step.returned(key, table.at(key)) != step.result.at(key)) return false;
      }
    }
    return true;
  }

  // Each row is read by itself, from this step and key on. `seen`: the writers that earlier steps
  // saw; `seeing`: those that this one has seen so far.
  bool reads_rows(std::size_t reader, std::size_t at, int key, unsigned seen,
                  unsigned seeing) const {
    const std::vector<TableStep>& steps = order_[reader]->steps;
    if (at == steps.size() || order_[reader]->outcome != Outcome::ok) return true;
    const TableStep& step = steps[at];
    if (key == table_keys || step.kind == TableStep::Kind::write) {
      return reads_rows(reader, at + 1, 0, seen | seeing, 0);
    }
    const auto fits = [&](int row, unsigned writer) {
      return step.returned(key, row) == step.result.at(key) &&
             reads_rows(reader, at, key + 1, seen, seeing | writer);
    };
    for (std::size_t own = at; own-- > 0;) {
      const TableStep& write = steps[own];
      if (write.kind == TableStep::Kind::write && write.key == key && fits(write.operand, 0)) {
        return true;
      }
    }
    for (std::size_t writer = reader; writer-- > 0;) {
      const int row = order_[writer]->left_in(key);
      if (row < 0) continue;
      if (fits(row, axioms_.reads == Reads::monotonic ? 1U << writer : 0)) return true;
      if ((seen >> writer & 1U) != 0) return false;
    }
    return fits(start_.at(key), 0);
  }

  const Table& start_;
  const Order& order_;
  TableAxioms axioms_;
  std::vector<unsigned> visible_;
};

bool has_table_execution(const TableHistory& history, const TableAxioms& axioms) {
  const std::vector<TableTransaction>& all = history.transactions;
  for (unsigned set = 0; set < 1U << all.size(); ++set) {
    TableExecution::Order order;
    bool fits = true;
    for (std::size_t i = 0; i < all.size(); ++i) {
      const bool commits = (set >> i & 1U) != 0;
      fits = fits && all[i].outcome != (commits ? Outcome::fail : Outcome::ok);
      if (commits) order.push_back(&all[i]);
    }
    for (; fits; fits = std::ranges::next_permutation(order).found) {
      if (TableExecution(history.start, order, axioms).is_allowed()) return true;
    }
  }
  return false;
}

std::string table_history_text(const std::vector<Operation>& operations, const Value& initial) {
  std::string text = "initial " + initial.to_string();
  for (const Operation& one : operations) {
    text += "\n" + std::to_string(one.process) + " " + std::string(to_string(one.outcome)) + " " +
            std::to_string(one.invoked_at) + "-" + std::to_string(one.completed_at) + " " +
            (one.output.is_nil() ? one.input : one.output).to_string();
  }
  return text;
}

TEST(PredicateReads, agree_with_executing_every_order) {
  using enum IsolationLevel;
  using Reads = TableAxioms::Reads;
  const std::map<IsolationLevel, TableAxioms> levels = {
      {read_committed, {Reads::committed}},
      {strong_read_committed, {Reads::committed, false, true, true}},
      {monotonic_atomic_view, {Reads::monotonic}},
      {read_atomic, {Reads::atomic}},
      {strong_session_read_atomic, {Reads::atomic, false, true}},
      {repeatable_read, {Reads::serial}},
      {causal_cerone, {Reads::causal}},
      {causal, {Reads::causal, false, true}},
      {prefix, {Reads::prefix}},
      {snapshot_isolation, {Reads::prefix, true}},
      {strong_snapshot_isolation, {Reads::prefix, true, true, true}},
      {serializable, {Reads::serial}},
      {strong_session_serializable, {Reads::serial, false, true}},
      {strict_serializable, {Reads::serial, false, true, true}}};
  std::map<Validity, int> with_open_reads;
  for (std::uint64_t seed = 0; seed < 1000; ++seed) {
    const TableHistory table = random_table_history(seed);
    const std::vector<Operation> operations = table_operations(table);
    const Value initial = table.start[0] == 0 ? Value() : Value::map({{"0", table.start[0]}});
    SCOPED_TRACE("seed " + std::to_string(seed) + ", " + table_history_text(operations, initial));
    const TransactionHistory history = transaction_history(operations, initial);
    const IsolationResult all = check_isolation(history, {});
    const bool is_monotonic = has_table_execution(table, {Reads::monotonic});
    for (const auto& [level, axioms] : levels) {
      const bool holds = has_table_execution(table, axioms);
      // These allow phantoms, so the reference only gives bounds for them.
      const bool is_bounded = axioms.reads == Reads::atomic || level == repeatable_read;
      if (is_bounded && !holds && is_monotonic) continue;
      const Validity expected = holds ? Validity::valid : Validity::invalid;
      const IsolationResult asked = check_isolation(history, {}, {}, level);
      ASSERT_EQ(to_string(all[level]), to_string(expected)) << to_string(level);
      ASSERT_EQ(to_string(asked[level]), to_string(expected)) << to_string(level) << " alone";
      ASSERT_EQ(isolation_evidence(history, asked, level).anomalies.empty(), holds)
          << to_string(level);
    }
    if (!history.open_reads.empty()) ++with_open_reads[all[serializable]];
  }
  EXPECT_GT(with_open_reads[Validity::valid], 50);
  EXPECT_GT(with_open_reads[Validity::invalid], 20);
}

// Overlapping transactions that query, insert and delete rows of a few values at a time. Each takes
// effect at one moment between its invocation and its completion.
std::vector<Operation> serial_queries(std::size_t count) {
  constexpr std::size_t clients = 8;
  std::mt19937_64 rng(count);
  std::vector<Operation> operations;
  std::array<std::size_t, clients> running{};
  std::array<int, clients> phases{};
  std::map<int, std::map<std::string, Value>> rows;  // by value and key
  std::map<std::int64_t, int> values;                // by key
  std::int64_t now = 0, keys = 0, deletable = -1;
  for (std::size_t ended = 0; ended < count;) {
    const std::size_t client = rng() % clients;
    if (phases.at(client) == 0 && operations.size() == count) continue;
    const int phase = std::exchange(phases.at(client), (phases.at(client) + 1) % 3);
    if (phase == 0) {
      running.at(client) = operations.size();
      operations.emplace_back().process = static_cast<ProcessId>(client);
      operations.back().invoked_at = now++;
      continue;
    }
    Operation& operation = operations[running.at(client)];
    if (phase == 2) {
      operation.completed_at = now++;
      ++ended;
      continue;
    }
    Value::List steps;
    for (std::size_t left = 1 + rng() % 4; left > 0; --left) {
      const int value = static_cast<int>(keys / 18 * 3) + static_cast<int>(rng() % 3);
      if (rng() % 3 > 0) {
        const Value::Map found(rows[value].begin(), rows[value].end());
        steps.push_back(Value::list({"rp", Value::list({"=", value}), found}));
      } else if (deletable >= 0 && rng() % 4 == 0) {
        rows[values[deletable]].erase(std::to_string(deletable));
        steps.push_back(Value::list({"delete", std::exchange(deletable, -1)}));
      } else {
        deletable = keys++;
        values[deletable] = value;
        rows[value][std::to_string(deletable)] = value;
        steps.push_back(Value::list({"insert", deletable, value}));
      }
    }
    operation.f = "txn";
    operation.outcome = Outcome::ok;
    operation.input = operation.output = Value(std::move(steps));
  }
  return operations;
}

TEST(PredicateReads, cost_a_fixed_number_of_steps_for_each_transaction) {
  using enum IsolationLevel;
  for (const std::size_t count : {500, 4000}) {
    const std::vector<Operation> operations = serial_queries(count);
    const TransactionHistory history = transaction_history(operations, {});
    EXPECT_GT(history.open_reads.size(), count / 2);
    EXPECT_LT(history.accesses.size(), count * 20);
    for (const IsolationLevel level : {read_committed, monotonic_atomic_view, snapshot_isolation,
                                       serializable, strict_serializable}) {
      EXPECT_EQ(check_isolation(history, {.steps = count * 1000}, {}, level)[level],
                Validity::valid)
          << count << " at " << to_string(level);
    }
  }
}

}  // namespace
}  // namespace faultrig::testing
