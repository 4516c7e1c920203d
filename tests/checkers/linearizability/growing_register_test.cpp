// Registers that are appended to, by the search of their own and by the general one, which knows
// nothing of what makes it fast and is checked against every order itself
// (search_property_test.cpp).
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "checkers/linearizability/growing_register.hpp"
#include "checkers/linearizability/model_behind.hpp"
#include "checkers/linearizability/register/missed_mutation.hpp"
#include "checkers/linearizability/search.hpp"
#include "checkers/linearizability/verify_order.hpp"
#include "checkers/models/kv_map.hpp"
#include "tests/checkers/linearizability/random_history_support.hpp"

namespace faultrig {
namespace {

const SearchLimits growing_limits{100'000'000, std::size_t{1} << 30};

// Clients of one key that holds text, or a list. Some answers are those of another moment.
class GrowingHistory {
 public:
  explicit GrowingHistory(std::uint64_t seed) : dice_(seed) {
    holds_lists_ = dice_.chance(1, 3);
    most_lies_ = dice_.below(3);
  }

  std::vector<Operation> make() {
    std::vector<Client> clients(2 + dice_.below(4));
    const std::size_t length = 4 + dice_.below(9);
    std::size_t busy = 0;
    while (operations_.size() < length || busy > 0) {
      Client& client = clients[dice_.below(clients.size())];
      if (client.operation == none && operations_.size() == length) continue;
      if (client.operation == none) {
        client = {operations_.size(), false};
        operations_.push_back(begun());
        ++busy;
      } else if (!client.has_happened) {
        client.has_happened = true;
        happen(operations_[client.operation]);
      } else {
        end(operations_[client.operation]);
        client.operation = none;
        --busy;
      }
    }
    return operations_;
  }

 private:
  static constexpr std::size_t none = ~std::size_t{0};
  struct Client {
    std::size_t operation = none;
    bool has_happened = false;
  };

  Value letter() { return Value(std::string(1 + dice_.below(2), "ab"[dice_.below(2)])); }
  Value item() {
    return holds_lists_ ? Value(static_cast<std::int64_t>(dice_.below(2))) : letter();
  }
  Value whole() { return holds_lists_ ? Value::list({item()}) : letter(); }

  Operation begun() {
    Operation operation;
    static constexpr const char* words[] = {"get", "get", "get", "append", "append", "put", "cas"};
    operation.f = dice_.chance(1, 30) ? "delete" : words[dice_.below(7)];
    if (operation.f == "append") operation.input = item();
    if (operation.f == "put") operation.input = whole();
    if (operation.f == "cas") operation.input = Value::list({held_, whole()});
    operation.outcome = dice_.chance(1, 6) ? Outcome::info : Outcome::ok;
    operation.invoked_at = now_++;
    return operation;
  }

  void happen(Operation& operation) {
    if (operation.outcome == Outcome::info && dice_.chance(1, 2)) return;
    if (operation.f == "get") {
      const bool lies = dice_.below(12) < most_lies_;
      operation.output = lies ? before_[dice_.below(before_.size())] : held_;
      return;
    }
    if (operation.f == "cas") {
      if (held_ != operation.input.as_list()[0]) {
        operation.output = Value(false);
        return;
      }
      held_ = operation.input.as_list()[1];
    } else if (operation.f == "append" && holds_lists_) {
      Value::List items = held_.is_nil() ? Value::List{} : held_.as_list();
      items.push_back(operation.input);
      held_ = Value(std::move(items));
    } else if (operation.f == "append") {
      held_ = Value((held_.is_nil() ? "" : held_.as_string()) + operation.input.as_string());
    } else {
      held_ = operation.input;
    }
    before_.push_back(held_);
  }

  void end(Operation& operation) {
    if (operation.outcome == Outcome::ok) {
      operation.completed_at = now_++;
    } else {
      operation.output = Value();
    }
  }

  testing::Dice dice_;
  bool holds_lists_;
  std::uint64_t most_lies_;
  std::vector<Operation> operations_;
  Value held_;
  std::vector<Value> before_ = {Value()};
  std::int64_t now_ = 0;
};

TEST(GrowingRegister, agrees_with_the_general_search) {
  std::size_t refuted = 0, judged = 0, untold = 0;
  for (std::uint64_t seed = 0; seed < 20'000; ++seed) {
    const std::vector<Operation> operations = GrowingHistory(seed).make();
    std::vector<const Operation*> pointers;
    for (const Operation& operation : operations) pointers.push_back(&operation);
    ModelAdapter<KvMapModel> model{Value()};
    const std::vector<Interval> intervals = intervals_of(model, pointers);
    const auto decision = search_growing_register(model, intervals, growing_limits);
    if (!decision) continue;
    const SearchResult expected = Search(model, intervals, growing_limits).run();
    std::string drawn;
    for (const Operation& operation : operations) {
      drawn += describe(operation) + " [" + std::to_string(operation.invoked_at) + ", " +
               std::to_string(operation.completed_at) + "]\n";
    }
    ASSERT_EQ(decision->result.end, expected.end) << "seed " << seed << "\n" << drawn;
    ++judged;
    if (expected.end == SearchEnd::impossible) {
      ++refuted;
      continue;
    }
    if (decision->result.order.empty()) {
      ++untold;
      continue;
    }
    ASSERT_EQ(linearization_error(decision->result.order, intervals, model), "")
        << "seed " << seed << "\n"
        << drawn;
  }
  EXPECT_GT(judged, 10'000U);
  EXPECT_LT(untold, judged / 1000);
  EXPECT_GT(refuted, 1'000U);
  EXPECT_LT(refuted, judged / 2);
}

TEST(GrowingRegister, a_missed_mutation_is_a_contradiction_that_needs_its_read) {
  std::size_t found = 0, refuted = 0;
  for (std::uint64_t seed = 0; seed < 20'000; ++seed) {
    const std::vector<Operation> operations = GrowingHistory(seed).make();
    std::vector<const Operation*> pointers;
    for (const Operation& operation : operations) pointers.push_back(&operation);
    ModelAdapter<KvMapModel> model{Value()};
    const std::vector<Interval> intervals = intervals_of(model, pointers);
    const auto has_order = [&](const std::vector<Interval>& some) {
      return Search(model, some, growing_limits).run().end == SearchEnd::linearizable;
    };
    const bool is_valid = has_order(intervals);
    refuted += is_valid ? 0 : 1;
    const auto missed = find_missed_mutation(model, intervals);
    if (!missed) continue;
    ++found;
    ASSERT_FALSE(is_valid) << "seed " << seed;
    std::vector<Interval> part, its_mutations, all_mutations;
    for (const std::uint32_t number : missed->contradiction) {
      part.push_back(intervals[number]);
      if (number != missed->read) its_mutations.push_back(intervals[number]);
    }
    ASSERT_FALSE(has_order(part)) << "seed " << seed;
    // Leaving out later mutations must not make a contradiction that the history does not have.
    for (const Interval& interval : intervals) {
      if (!model.is_pure(interval.command)) all_mutations.push_back(interval);
    }
    ASSERT_TRUE(has_order(its_mutations) || !has_order(all_mutations)) << "seed " << seed;
  }
  EXPECT_GT(found, refuted / 2);
  EXPECT_GT(found, 500U);
}

}  // namespace
}  // namespace faultrig
