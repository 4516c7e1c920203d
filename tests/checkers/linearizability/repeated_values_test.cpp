// Queues and stacks with few values against their stupid twin, which tries every order.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "checkers/linearizability/decision.hpp"
#include "checkers/linearizability/model_behind.hpp"
#include "checkers/linearizability/queue_by_dequeues.hpp"
#include "checkers/linearizability/stack_search.hpp"
#include "checkers/linearizability/verify_order.hpp"
#include "tests/checkers/linearizability/fast/collection_support.hpp"

namespace faultrig {
namespace {

using testing::Collection;
using testing::CollectionHistory;

const SearchLimits repeated_limits{100'000'000, std::size_t{1} << 30};

// Values may be whatever they were, but only `values` of them are told apart.
CollectionHistory with_few_values(const CollectionHistory& history, std::uint32_t values) {
  CollectionHistory few = history;
  for (std::size_t i = 0; i < few.size(); ++i) {
    if (few[i].value != CollectionOperation::no_value) few[i].value %= values;
  }
  return few;
}

std::vector<Operation> operations_of(const CollectionHistory& history, const std::string& put,
                                     const std::string& take) {
  std::vector<Operation> operations;
  for (const CollectionOperation& one : history.operations()) {
    Operation operation;
    const bool puts = one.action == CollectionAction::insert;
    operation.f = puts ? put : take;
    operation.outcome = one.is_certain() ? Outcome::ok : Outcome::info;
    operation.invoked_at = one.invoked_at;
    operation.completed_at = one.completed_at;
    const Value value =
        one.value == CollectionOperation::no_value ? Value() : Value(std::int64_t{one.value});
    (puts ? operation.input : operation.output) = value;
    operations.push_back(std::move(operation));
  }
  std::ranges::sort(operations, {}, &Operation::invoked_at);  // as in every history
  return operations;
}

CollectionHistory small_collection(Collection collection, std::uint64_t seed) {
  testing::Dice dice(seed);
  testing::RandomCollection options;
  options.collection = collection;
  options.operations = 4 + static_cast<int>(dice.below(6));
  options.clients = 2 + static_cast<int>(dice.below(4));
  options.mutations = static_cast<int>(dice.below(4));
  options.unknown_percent = static_cast<int>(dice.below(3)) * 15;
  options.inserts_of_ten = 4 + static_cast<int>(dice.below(3));
  const auto values = static_cast<std::uint32_t>(1 + dice.below(3));
  return with_few_values(random_collection(options, seed), values);
}

struct JudgedCollections {
  std::size_t refuted = 0;
  std::size_t all = 0;
};

// `search`: from a model and intervals to a result.
template <typename M, typename SearchOf>
JudgedCollections hold_against_every_order(Collection collection, const std::string& put,
                                           const std::string& take, SearchOf search) {
  JudgedCollections judged;
  const auto histories = static_cast<std::uint64_t>(6'000) * testing::effort();
  for (std::uint64_t seed = 0; seed < histories; ++seed) {
    const CollectionHistory history = small_collection(collection, seed);
    const std::vector<Operation> operations = operations_of(history, put, take);
    std::vector<const Operation*> pointers;
    for (const Operation& operation : operations) pointers.push_back(&operation);
    ModelAdapter<M> model{Value()};
    const std::vector<Interval> intervals = intervals_of(model, pointers);
    const SearchResult result = search(model, intervals);
    const bool expected = has_legal_order(collection, history);
    const SearchEnd end = expected ? SearchEnd::linearizable : SearchEnd::impossible;
    EXPECT_EQ(result.end, end) << "seed " << seed << "\n" << describe(history);
    if (result.end != end) return judged;
    if (expected) {
      const std::string flaw = linearization_error(result.order, intervals, model);
      EXPECT_EQ(flaw, "") << "seed " << seed << "\n" << describe(history);
      if (!flaw.empty()) return judged;
    }
    judged.refuted += expected ? 0 : 1;
    ++judged.all;
  }
  return judged;
}

TEST(RepeatedValues, stacks_agree_with_every_order) {
  std::size_t found_in_haste = 0;
  const JudgedCollections judged = hold_against_every_order<StackModel>(
      Collection::stack, "push", "pop", [&](AnyModel& model, const auto& intervals) {
        const SearchResult exact = StackSearch(model, intervals, repeated_limits, {}).run();
        const SearchResult result = decide_stack(model, intervals, repeated_limits).result;
        EXPECT_EQ(result.end, exact.end);
        found_in_haste += result.steps < exact.steps ? 1 : 0;
        return result.order.size() % 2 == 0 ? result : exact;  // both kinds of orders are verified
      });
  EXPECT_GT(found_in_haste, 0U);
  EXPECT_GT(judged.refuted, judged.all / 20);
  EXPECT_LT(judged.refuted, judged.all / 2);
}

// Whether the unknown pops of this order ever take more of a value than is said to be spare.
bool takes_more_than_spare(const AnyModel& model, std::span<const Interval> intervals,
                           std::span<const std::uint32_t> order, std::size_t& tight) {
  const StackBalance balance(StackHistory(model, intervals), intervals, {});
  std::vector<std::uint32_t> stack;
  std::map<std::uint32_t, std::int64_t> taken;
  for (std::size_t at = 0; at < order.size(); ++at) {
    const Interval& interval = intervals[order[at]];
    const CollectionOperation operation = model.as_collection(interval.command);
    if (operation.action == CollectionAction::insert) stack.push_back(operation.value);
    if (operation.action == CollectionAction::insert || stack.empty()) continue;
    const std::uint32_t value = stack.back();
    stack.pop_back();
    if (interval.is_certain()) continue;
    std::int64_t deadline = Operation::never;
    for (const std::uint32_t later : order.subspan(at)) {
      deadline = std::min(deadline, intervals[later].completed_at);
    }
    const auto spare = balance.spare(value, deadline);
    if (++taken[value] == spare) ++tight;
    if (spare && taken[value] > *spare) return true;
  }
  return false;
}

TEST(RepeatedValues, no_order_takes_more_from_a_stack_than_is_spare) {
  std::size_t tight = 0;
  hold_against_every_order<StackModel>(
      Collection::stack, "push", "pop", [&](AnyModel& model, const auto& intervals) {
        SearchResult exact = StackSearch(model, intervals, repeated_limits, {}).run();
        if (exact.end == SearchEnd::linearizable) {
          EXPECT_FALSE(takes_more_than_spare(model, intervals, exact.order, tight));
        }
        return exact;
      });
  EXPECT_GT(tight, 0U);
}

TEST(RepeatedValues, long_stacks_with_unknown_outcomes_take_few_steps) {
  testing::RandomCollection options;
  options.collection = Collection::stack;
  options.operations = 3'000;
  options.clients = 10;
  options.unknown_percent = 2;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const std::vector<Operation> operations =
        operations_of(with_few_values(random_collection(options, seed), 3), "push", "pop");
    std::vector<const Operation*> pointers;
    for (const Operation& operation : operations) pointers.push_back(&operation);
    ModelAdapter<StackModel> model{Value()};
    const std::vector<Interval> intervals = intervals_of(model, pointers);
    const SearchResult result =
        decide_stack(model, intervals, {5'000'000, repeated_limits.bytes}).result;
    ASSERT_EQ(result.end, SearchEnd::linearizable) << "seed " << seed;
    EXPECT_EQ(linearization_error(result.order, intervals, model), "") << "seed " << seed;
  }
}

TEST(RepeatedValues, queues_agree_with_every_order) {
  const JudgedCollections judged = hold_against_every_order<FifoQueueModel>(
      Collection::fifo_queue, "enqueue", "dequeue", [](AnyModel& model, const auto& intervals) {
        return decide_queue_by_dequeues(model, intervals, repeated_limits)->result;
      });
  EXPECT_GT(judged.refuted, judged.all / 20);
  EXPECT_LT(judged.refuted, judged.all / 2);
}

}  // namespace
}  // namespace faultrig
