// The checker against the definitions, on small histories of every kind.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "checkers/history/history.hpp"
#include "checkers/transactions/isolation_checker.hpp"
#include "checkers/transactions/isolation_evidence.hpp"
#include "tests/checkers/transactions/definitions_support.hpp"
#include "tests/checkers/transactions/random_transactions_support.hpp"

namespace faultrig::testing {
namespace {

int effort() { return std::getenv("FAULTRIG_LONG") == nullptr ? 1 : 80; }  // 100,000 and more

std::string words_of(const std::vector<Operation>& operations) {
  std::string text;
  for (const Operation& operation : operations) {
    text += "process " + std::to_string(operation.process) + " " +
            std::to_string(operation.invoked_at) + ".." + std::to_string(operation.completed_at) +
            " " + operation.input.to_string() + " -> " + operation.output.to_string() + " " +
            std::string(to_string(operation.outcome)) + "\n";
  }
  return text;
}

constexpr int max_shown = 12;  // wrong verdicts

struct Tally {
  int kept = 0;
  int broken = 0;
  int unknown = 0;
};

// What is wrong with an answer; empty if nothing is. `holds` is by the number of the level.
std::string mistakes_in(const IsolationResult& answer, const std::vector<bool>& holds) {
  std::string mistakes;
  for (const IsolationLevel level : isolation_levels()) {
    const bool is_held = holds[static_cast<std::size_t>(level)];
    if (answer[level] != (is_held ? Validity::invalid : Validity::valid)) continue;
    mistakes +=
        fmt::format("{} of {}; ", is_held ? "false alarm" : "missed violation", to_string(level));
  }
  return mistakes;
}

// Asking for one level takes shortcuts, and a small budget ends searches early. Neither may make a
// verdict wrong, including those on the other levels, which reports list as "still holds".
std::string mistakes_of_shortcuts(const TransactionHistory& history, const IsolationResult& whole,
                                  const std::vector<bool>& holds, std::uint64_t seed) {
  for (const IsolationLevel asked : isolation_levels()) {
    const IsolationResult answer = check_isolation(history, CheckBudget{}, {}, asked);
    std::string mistakes = mistakes_in(answer, holds);
    if (answer[asked] == Validity::unknown && whole[asked] != Validity::unknown) {
      mistakes += "no verdict; ";
    }
    if (answer[asked] == Validity::invalid &&
        isolation_evidence(history, answer, asked).anomalies.empty()) {
      mistakes += "no anomaly is named; ";
    }
    if (!mistakes.empty()) return fmt::format("asked for {}: {}", to_string(asked), mistakes);
  }
  for (const std::uint64_t steps : {std::uint64_t{0}, seed % 200}) {
    CheckBudget budget;
    budget.steps = steps;
    const std::string mistakes = mistakes_in(check_isolation(history, budget), holds);
    if (!mistakes.empty()) return fmt::format("with {} steps: {}", steps, mistakes);
  }
  return "";
}

// Invalid means that no execution explains the history, valid that one does.
std::map<IsolationLevel, Tally> compare(const TransactionShape& shape, int histories) {
  std::map<IsolationLevel, Tally> tallies;
  int wrong = 0;
  for (std::uint64_t seed = 0; std::cmp_less(seed, histories) && wrong < max_shown; ++seed) {
    const std::vector<Operation> operations = random_transactions(shape, seed);
    const TransactionHistory history = transaction_history(operations, Value());
    const IsolationResult answer = check_isolation(history, CheckBudget{});
    std::vector<bool> holds(isolation_levels().size());
    for (const IsolationLevel level : isolation_levels()) {
      holds[static_cast<std::size_t>(level)] = could_be(level, operations);
      Tally& tally = tallies[level];
      tally.kept += answer[level] == Validity::valid ? 1 : 0;
      tally.broken += answer[level] == Validity::invalid ? 1 : 0;
      tally.unknown += answer[level] == Validity::unknown ? 1 : 0;
    }
    std::string mistakes = mistakes_in(answer, holds);
    if (mistakes.empty()) mistakes = mistakes_of_shortcuts(history, answer, holds, seed);
    if (mistakes.empty()) continue;
    ++wrong;
    ADD_FAILURE() << mistakes << "seed " << seed << "\n" << words_of(operations);
  }
  return tallies;
}

TEST(IsolationProperty, lists_are_judged_as_the_definitions_say) {
  const auto tallies = compare({}, 500 * effort());
  for (const auto& [level, tally] : tallies) {
    EXPECT_GT(tally.kept, 10) << to_string(level);
    EXPECT_GT(tally.broken, 10) << to_string(level);
    EXPECT_LT(tally.unknown, (tally.kept + tally.broken) / 5) << to_string(level);
  }
}

TEST(IsolationProperty, registers_are_judged_as_the_definitions_say) {
  const auto tallies = compare({.are_lists = false}, 400 * effort());
  for (const auto& [level, tally] : tallies) {
    const bool may_be_open = level == IsolationLevel::parallel_snapshot_isolation ||
                             level == IsolationLevel::update_serializable;
    EXPECT_LE(tally.unknown, may_be_open ? tally.kept + tally.broken : 0) << to_string(level);
  }
}

// More transactions, so that there is something to search; only what one order decides.
TEST(IsolationProperty, orders_of_seven_transactions_are_found_where_there_are_some) {
  const TransactionShape shape{
      .transactions = 7, .keys = 2, .accesses = 3, .are_lists = false, .unknown_percent = 0};
  int kept = 0;
  for (int seed = 0; seed < 60 * effort(); ++seed) {
    const auto operations = random_transactions(shape, static_cast<std::uint64_t>(seed) + 7000);
    const TransactionHistory history = transaction_history(operations, Value());
    for (const auto level :
         {IsolationLevel::serializable, IsolationLevel::strong_session_serializable}) {
      const Validity validity = check_isolation(history, CheckBudget{})[level];
      const Validity alone = check_isolation(history, CheckBudget{}, {}, level)[level];
      const bool is_possible = could_be(level, operations);
      kept += is_possible ? 1 : 0;
      EXPECT_EQ(validity, is_possible ? Validity::valid : Validity::invalid)
          << to_string(level) << ", seed " << seed << "\n"
          << words_of(operations);
      EXPECT_EQ(validity, alone) << to_string(level) << ", seed " << seed;
    }
  }
  EXPECT_GT(kept, 0);
}

TEST(IsolationProperty, one_key_and_many_clients) {
  compare({.clients = 4, .keys = 1, .accesses = 2, .unknown_percent = 30}, 300 * effort());
  compare({.clients = 4, .keys = 3, .accesses = 4, .are_lists = false}, 150 * effort());
}

TEST(IsolationProperty, snapshots_tell_the_stronger_levels_apart) {
  for (const bool are_lists : {true, false}) {
    const TransactionShape shape{
        .clients = 4, .accesses = 4, .are_lists = are_lists, .snapshot_percent = 90};
    auto tallies = compare(shape, 500 * effort());
    using enum IsolationLevel;
    for (const auto& [weaker, stronger] : {std::pair{read_committed, monotonic_atomic_view},
                                           {monotonic_atomic_view, read_atomic},
                                           {read_atomic, update_atomic},
                                           {read_atomic, causal_cerone},
                                           {prefix, snapshot_isolation},
                                           {snapshot_isolation, serializable}}) {
      EXPECT_LT(tallies[weaker].broken, tallies[stronger].broken) << to_string(stronger);
    }
    compare({.transactions = 5, .keys = 3, .are_lists = are_lists, .snapshot_percent = 100},
            60 * effort());
  }
}

TEST(IsolationProperty, aborted_writes_and_reads_that_ignore_own_writes) {
  for (const bool are_lists : {true, false}) {
    compare({.accesses = 4,
             .are_lists = are_lists,
             .unknown_percent = 15,
             .failed_percent = 10,
             .snapshot_percent = 70,
             .odd_read_percent = 40},
            400 * effort());
  }
}

}  // namespace
}  // namespace faultrig::testing
