#include <gtest/gtest.h>

#include <memory>
#include <utility>
#include <vector>

#include "experiment/judge.hpp"

namespace faultrig {
namespace {

struct BudgetSpy final : Checker {
  BudgetSpy(std::string checker, Validity result) : label(std::move(checker)), validity(result) {}
  std::string name() const override { return label; }
  Verdict check(const History&, const CheckBudget& budget) const override {
    steps = budget.steps;
    Verdict verdict;
    verdict.checker = label;
    verdict.validity = validity;
    return verdict;
  }

  std::string label;
  Validity validity;
  mutable std::uint64_t steps = 0;
};

std::uint64_t steps_to_order_transfers(const RunRecord& record, Validity total) {
  std::vector<std::unique_ptr<Checker>> checkers;
  checkers.push_back(std::make_unique<BudgetSpy>("linearizable", Validity::valid));
  checkers.push_back(std::make_unique<BudgetSpy>("bank", total));
  judge(History(), checkers, CheckBudget{}, &record);
  return dynamic_cast<const BudgetSpy&>(*checkers.front()).steps;
}

TEST(JudgeBudget, a_bank_that_is_already_invalid_gets_only_a_short_search_for_an_order) {
  const std::uint64_t all = CheckBudget{}.steps;
  RunRecord record;
  record.plan.workload = "bank";
  EXPECT_EQ(steps_to_order_transfers(record, Validity::valid), all);
  EXPECT_EQ(steps_to_order_transfers(record, Validity::invalid), all / 100);
  record.broken_invariants.emplace_back();
  EXPECT_EQ(steps_to_order_transfers(record, Validity::valid), all / 100);
  record.plan.expected_checker = "linearizable";
  EXPECT_EQ(steps_to_order_transfers(record, Validity::invalid), all);
}

}  // namespace
}  // namespace faultrig
