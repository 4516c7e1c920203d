// The search from read to read and the repair of an order: against every order on small histories,
// against the general search on longer ones, and on crowds that the general search cannot decide.
// FAULTRIG_LONG=1 tries 100,000 small histories for each.
#include "checkers/linearizability/search_in_turns.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <string>
#include <utility>
#include <vector>

#include "checkers/history/timeline.hpp"
#include "checkers/linearizability/model_behind.hpp"
#include "checkers/linearizability/order_repair.hpp"
#include "checkers/linearizability/read_to_read.hpp"
#include "checkers/linearizability/search.hpp"
#include "checkers/linearizability/verify_order.hpp"
#include "checkers/models/bank.hpp"
#include "checkers/models/counter.hpp"
#include "checkers/models/multi_register.hpp"
#include "checkers/models/register.hpp"
#include "tests/checkers/models/model_twins_support.hpp"

namespace faultrig {
namespace {

const SearchLimits ample_turns{50'000'000, std::size_t{1} << 30};

std::uint64_t small_histories_in_turns() {
  return std::getenv("FAULTRIG_LONG") != nullptr ? 100'000 : 3'000;
}

// Operations with their model.
struct CompiledHistory {
  CompiledHistory(std::vector<Operation> all, ModelMaker make, const Value& initial)
      : operations(std::move(all)), model(make("", initial)) {
    std::vector<const Operation*> pointers;
    for (const Operation& operation : operations) pointers.push_back(&operation);
    intervals = intervals_of(*model, pointers);
  }
  ReadToReadSearch from_read_to_read() const {
    return {*model, intervals, sum_weights(*model, intervals).value()};
  }

  std::vector<Operation> operations;
  std::unique_ptr<AnyModel> model;
  std::vector<Interval> intervals;
};

const testing::ModelTwin& twin_named(const std::string& name) {
  return *std::ranges::find(testing::model_twins(), name, &testing::ModelTwin::name);
}

CompiledHistory small_history_of(const testing::ModelTwin& twin, ModelMaker make,
                                 std::uint64_t seed) {
  testing::Dice dice(seed * 31 + 7);
  testing::TwinShape shape;
  shape.operations = 2 + static_cast<int>(dice.below(7));
  shape.clients = 1 + static_cast<int>(dice.below(5));
  shape.unknown_percent = static_cast<int>(dice.below(3)) * 15;
  shape.wrong_percent = static_cast<int>(dice.below(3)) * 20;
  return {testing::random_twin_history(twin, shape, seed), make, twin.initial};
}

struct Crowd {
  std::size_t operations;
  std::size_t clients;
  std::uint64_t unknown_percent;
};

// `happen` makes up an operation with its answer, and lets it take effect if it is told to.
template <typename Happen>
std::vector<Operation> crowd_history(const Crowd& crowd, testing::Dice& dice, Happen happen) {
  struct Times {
    std::uint64_t begin, effect, end;
  };
  std::vector<std::uint64_t> free_from(crowd.clients, 0);
  std::vector<Times> times;
  for (std::size_t i = 0; i < crowd.operations; ++i) {
    std::uint64_t& now = *std::ranges::min_element(free_from);
    const std::uint64_t begin = now + 1 + dice.below(50);
    const std::uint64_t effect = begin + 1 + dice.below(100);
    now = effect + 1 + dice.below(100);
    times.push_back({begin, effect, now});
  }
  std::ranges::stable_sort(times, {}, &Times::effect);
  std::vector<Operation> operations;
  for (const Times& one : times) {
    const bool is_unknown = dice.chance(crowd.unknown_percent, 100);
    Operation operation = happen(!is_unknown || dice.chance(1, 2));
    operation.process = static_cast<ProcessId>(operations.size());
    const auto event_at = [&](std::uint64_t time) {
      return static_cast<std::int64_t>(time * crowd.operations + operations.size());
    };
    operation.outcome = is_unknown ? Outcome::info : Outcome::ok;
    operation.invoked_at = event_at(one.begin);
    if (is_unknown) operation.output = Value();
    if (!is_unknown) operation.completed_at = event_at(one.end);
    operations.push_back(std::move(operation));
  }
  const History history = history_of(operations);
  return {history.operations().begin(), history.operations().end()};
}

// With `lost_percent` of the transfers acknowledged and not made.
CompiledHistory crowded_bank(const Crowd& crowd, std::uint64_t seed, std::uint64_t lost_percent) {
  testing::Dice dice(seed);
  std::vector<std::int64_t> balances(5, 10);
  const auto shown = [&] { return Value(Value::List(balances.begin(), balances.end())); };
  const Value initial = shown();
  const auto happen = [&](bool takes_effect) {
    Operation operation;
    operation.f = dice.chance(4, 10) ? "read" : "transfer";
    if (operation.f == "read") {
      operation.output = shown();
      return operation;
    }
    const std::uint64_t from = dice.below(5);
    const std::uint64_t to = (from + 1 + dice.below(4)) % 5;
    const auto amount = static_cast<std::int64_t>(1 + dice.below(3));
    operation.input = Value::map({{"from", from}, {"to", to}, {"amount", amount}});
    if (!takes_effect || dice.chance(lost_percent, 100)) return operation;
    balances[from] -= amount;
    balances[to] += amount;
    return operation;
  };
  return {crowd_history(crowd, dice, happen), make_model<BankModel>, initial};
}

CompiledHistory crowded_registers(const Crowd& crowd, std::uint64_t seed) {
  testing::Dice dice(seed);
  std::vector<Value> held(4);
  const auto happen = [&](bool takes_effect) {
    Value::List request, answer;
    const std::uint64_t first = dice.below(4);
    for (std::uint64_t i = 1 + dice.below(3); i > 0; --i) {
      const std::uint64_t key = (first + i) % 4;
      const bool reads = dice.chance(1, 2);
      const Value value = reads ? held[key] : Value(dice.below(3));
      request.push_back(Value::list({reads ? "r" : "w", key, reads ? Value() : value}));
      answer.push_back(Value::list({reads ? "r" : "w", key, value}));
      if (takes_effect) held[key] = value;
    }
    Operation operation;
    operation.f = "txn";
    operation.input = Value(std::move(request));
    operation.output = Value(std::move(answer));
    return operation;
  };
  return {crowd_history(crowd, dice, happen), make_model<MultiRegisterModel>, Value()};
}

TEST(GeneralSearch, an_unknown_write_can_explain_a_cas_mismatch) {
  Operation write;
  write.f = "write";
  write.input = Value(2);
  Operation cas;
  cas.f = "cas";
  cas.input = Value::list({1, 3});
  cas.output = Value(false);
  cas.outcome = Outcome::ok;
  cas.invoked_at = 1;
  cas.completed_at = 2;
  const auto search = [](std::vector<Operation> operations) {
    const CompiledHistory history(std::move(operations), make_model<CasRegisterModel>, Value(1));
    return Search(*history.model, history.intervals, ample_turns).run().end;
  };
  EXPECT_EQ(search({write, cas}), SearchEnd::linearizable);
  EXPECT_EQ(search({cas}), SearchEnd::impossible);
}

TEST(ReadToRead, agrees_with_every_order) {
  const testing::ModelTwin& twin = twin_named("bank");
  std::uint64_t refuted = 0, left_open = 0;
  for (std::uint64_t seed = 0; seed < small_histories_in_turns(); ++seed) {
    const CompiledHistory history = small_history_of(twin, make_model<BankModel>, seed);
    const bool expected = testing::is_linearizable_by_brute_force(twin, history.operations);
    const auto result = history.from_read_to_read().run(ample_turns);
    if (!result) {  // more unknown transfers than it looks at
      ++left_open;
      continue;
    }
    ASSERT_EQ(result->end, expected ? SearchEnd::linearizable : SearchEnd::impossible)
        << "seed " << seed << "\n"
        << draw_timeline(history.operations);
    refuted += expected ? 0 : 1;
  }
  EXPECT_GT(refuted, small_histories_in_turns() / 20);
  EXPECT_LT(left_open, small_histories_in_turns() / 200);
}

// So many transfers are open here that one look at a configuration is not enough.
TEST(ReadToRead, agrees_with_the_general_search_on_where_it_ends) {
  int refuted = 0, decided = 0;
  for (std::uint64_t seed = 0; seed < small_histories_in_turns() / 50; ++seed) {
    const CompiledHistory history = crowded_bank({30, 8 + seed % 12, seed % 2 * 5}, seed, 5);
    const SearchResult expected =
        Search(*history.model, history.intervals, ample_turns.after(0, 300'000)).run();
    const auto result = history.from_read_to_read().run(ample_turns);
    if (!result || !is_decision(expected.end)) continue;
    ASSERT_EQ(result->end, expected.end) << "seed " << seed;
    ASSERT_EQ(result->stuck_at, expected.stuck_at) << "seed " << seed;
    ++decided;
    refuted += expected.end == SearchEnd::impossible ? 1 : 0;
  }
  EXPECT_GT(refuted, 5);
  EXPECT_GT(decided - refuted, 5);
}

TEST(OrderRepair, finds_nearly_every_order_and_never_accuses) {
  std::uint64_t missed = 0;
  for (const auto& [name, make] :
       {std::pair<std::string, ModelMaker>("multi-register", make_model<MultiRegisterModel>),
        std::pair<std::string, ModelMaker>("set", make_model<SetModel>)}) {
    const testing::ModelTwin& twin = twin_named(name);
    for (std::uint64_t seed = 0; seed < small_histories_in_turns(); ++seed) {
      const CompiledHistory history = small_history_of(twin, make, seed);
      const bool expected = testing::is_linearizable_by_brute_force(twin, history.operations);
      const auto result = OrderRepair(*history.model, history.intervals)
                              .run(ample_turns.after(0, expected ? 1'000'000 : 1'000));
      ASSERT_TRUE(result.has_value()) << name << ", seed " << seed;
      ASSERT_TRUE(result->end == SearchEnd::steps_spent ||
                  (expected && result->end == SearchEnd::linearizable))
          << name << ", seed " << seed << "\n"
          << draw_timeline(history.operations);
      missed += expected && result->end == SearchEnd::steps_spent ? 1 : 0;
    }
  }
  RecordProperty("missed", static_cast<int>(missed));
  EXPECT_LE(missed, small_histories_in_turns() / 5'000);
}

void expect_an_order(const CompiledHistory& history, const std::string& procedure) {
  const Decision decision =
      search_in_turns(*history.model, history.intervals, ample_turns.after(0, 10'000'000));
  ASSERT_EQ(decision.result.end, SearchEnd::linearizable);
  EXPECT_EQ(decision.procedure, procedure);
  EXPECT_EQ(linearization_error(decision.result.order, history.intervals, *history.model), "");
}

TEST(SearchInTurns, decides_banks_and_registers_of_thirty_clients) {
  for (std::uint64_t seed = 0; seed < 10; ++seed) {
    SCOPED_TRACE(seed);
    expect_an_order(crowded_bank({1'000, 30, seed % 2}, seed, 0), "search from read to read");
    expect_an_order(crowded_registers({1'000, 30, seed % 2}, seed), "repair of an order");
  }
}

// Twenty additions or enqueues of unknown outcome, a long silence, and an answer that needs one.
CompiledHistory late_effect(ModelMaker make, const char* change, const char* look,
                            const Value& before, const Value& after) {
  std::vector<Operation> operations;
  for (std::int64_t i = 0; i < 200; ++i) {
    Operation& operation = operations.emplace_back();
    operation.process = i;
    operation.invoked_at = 2 * i;
    operation.f = i < 20 ? change : look;
    operation.input = i < 20 ? Value(1) : Value();
    if (i < 20) continue;
    operation.outcome = Outcome::ok;
    operation.completed_at = 2 * i + 1;
    operation.output = i < 199 ? before : after;
  }
  return {std::move(operations), make, Value()};
}

SearchEnd end_of_deciding(const CompiledHistory& history) {
  const SearchResult result = decide(*history.model, history.intervals, ample_turns).result;
  if (result.end == SearchEnd::linearizable) {
    EXPECT_EQ(linearization_error(result.order, history.intervals, *history.model), "");
  }
  return result.end;
}

TEST(Patience, never_accuses_what_took_effect_late) {
  EXPECT_EQ(end_of_deciding(late_effect(make_model<CounterModel>, "add", "read", 0, 1)),
            SearchEnd::linearizable);
  EXPECT_EQ(end_of_deciding(late_effect(make_model<CounterModel>, "add", "read", 1, 0)),
            SearchEnd::impossible);
  EXPECT_EQ(end_of_deciding(late_effect(make_model<FifoQueueModel>, "enqueue", "dequeue", {}, 1)),
            SearchEnd::linearizable);
}

TEST(Patience, finds_orders_that_hold_among_many_unknown_outcomes) {
  for (const auto& [name, make] :
       {std::pair<std::string, ModelMaker>("counter", make_model<CounterModel>),
        std::pair<std::string, ModelMaker>("fifo-queue", make_model<FifoQueueModel>)}) {
    const testing::ModelTwin& twin = twin_named(name);
    for (std::uint64_t seed = 0; seed < small_histories_in_turns() / 100; ++seed) {
      const testing::TwinShape shape{.operations = 400, .clients = 4, .unknown_percent = 8};
      const CompiledHistory history(testing::random_twin_history(twin, shape, seed), make,
                                    twin.initial);
      ASSERT_EQ(end_of_deciding(history), SearchEnd::linearizable) << name << ", seed " << seed;
    }
  }
}

TEST(SearchInTurns, convicts_a_crowded_bank_that_loses_transfers) {
  const CompiledHistory history = crowded_bank({200, 30, 0}, 1, 2);
  const Decision decision = search_in_turns(*history.model, history.intervals, ample_turns);
  EXPECT_EQ(decision.result.end, SearchEnd::impossible);
}

TEST(SearchInTurns, keeps_to_its_steps_and_stops_when_asked) {
  const CompiledHistory history = crowded_bank({1'000, 100, 1}, 1, 0);
  const SearchResult spent =
      search_in_turns(*history.model, history.intervals, ample_turns.after(0, 1'000'000)).result;
  EXPECT_EQ(spent.end, SearchEnd::steps_spent);
  EXPECT_LT(spent.steps, 1'300'000U);
  std::stop_source stop;
  stop.request_stop();
  const SearchLimits stopped{ample_turns.steps, ample_turns.bytes, stop.get_token()};
  EXPECT_EQ(history.from_read_to_read().run(stopped)->end, SearchEnd::stopped);
  const CompiledHistory registers = crowded_registers({1'000, 30, 0}, 1);
  EXPECT_EQ(OrderRepair(*registers.model, registers.intervals).run(stopped)->end,
            SearchEnd::stopped);
}

}  // namespace
}  // namespace faultrig
